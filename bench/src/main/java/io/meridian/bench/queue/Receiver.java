// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.client.Target;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The loopback HTTP server to which every system delivers. It has one thread, and answers every request with 200. */
final class Receiver implements AutoCloseable {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("receiver", true), NioIoHandler.newFactory());
    private final int port;
    private volatile Arrivals arrivals = new Arrivals("", 0);
    private volatile long answerMillis;
    private int trials;

    Receiver() {
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new HttpServerCodec(),
                                        new HttpObjectAggregator(2 * Load.BODY_BYTES),
                                        new Handler());
                    }
                })
                .bind(Target.HOST, 0)
                .syncUninterruptibly()
                .channel();
        this.port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Begins a trial with this many messages, at a new URL. */
    Arrivals expect(int count) {
        return expect(count, Duration.ZERO);
    }

    /** The same, with a delay before each response. */
    Arrivals expect(int count, Duration answerTime) {
        answerMillis = answerTime.toMillis();
        arrivals = new Arrivals("http://" + Target.HOST + ":" + port + "/trial-" + ++trials, count);
        return arrivals;
    }

    private final class Handler extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            arrivals.record(request.uri(), request.content().toString(StandardCharsets.ISO_8859_1), System.nanoTime());
            if (answerMillis == 0) {
                answer(context);
            } else {
                var _ = context.executor().schedule(() -> answer(context), answerMillis, TimeUnit.MILLISECONDS);
            }
        }

        private void answer(ChannelHandlerContext context) {
            FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            HttpUtil.setContentLength(response, 0);
            var _ = context.writeAndFlush(response);
        }

        /** A killed node resets its connections. A message that is lost that way shows in the arrivals. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
