// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.rest.message.RestLimits;
import io.meridian.router.common.RequestBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.util.ReferenceCountUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last connection-level handler of an HTTP/2 connection. Each stream is a child channel for one request. */
public final class Http2Connection extends ChannelInboundHandlerAdapter {
    /**
     * Limit (clients): HTTP/2 connection: concurrent requests | {STREAMS_MAX}; bodies of {@code limits.http-body-bytes}
     * in total | The stream is refused, or gets 429
     *
     * <p>RFC 9113 §6.5.2 recommends at least 100.
     */
    public static final int STREAMS_MAX = 100;

    /** The connection is closed if the client leaves more than this many PING and SETTINGS acknowledgements unread. */
    private static final int CONTROL_FRAMES_MAX = 200;

    /** The limit on small CONTINUATION frames in one header block. */
    private static final int CONTINUATIONS_MAX = 8;

    /** The limit on streams that a client may open and reset within RESETS_SECONDS (CVE-2023-44487). */
    private static final int RESETS_MAX = 200;

    private static final int RESETS_SECONDS = 30;

    /** How long open streams may take to finish when the server closes the connection. */
    private static final long LINGER_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Http2Connection.class);

    private final Http2Streams streams;
    private final BodyBudget budget;

    private Http2Connection(Http2Streams streams, BodyBudget budget) {
        this.streams = streams;
        this.budget = budget;
    }

    /**
     * Ignores PRIORITY frames and unknown frame types (RFC 9113 §5.3.2 and §5.5). Netty would buffer them without bound
     * for a stream that is not being read, and would close the connection on an unknown frame for a closed stream.
     */
    private static final class KnownFrames extends Http2FrameListenerDecorator {
        KnownFrames(Http2FrameListener listener) {
            super(listener);
        }

        @Override
        public void onPriorityRead(
                ChannelHandlerContext context, int streamId, int dependency, short weight, boolean isExclusive) {}

        @Override
        public void onUnknownFrame(
                ChannelHandlerContext context, byte type, int streamId, Http2Flags flags, ByteBuf payload) {}
    }

    /** Creates the handler that serves the request of a new stream. */
    public interface StreamHandlers {
        ChannelHandler create(Timeouts timeouts, ResponseWire wire, BodyBudget budget);
    }

    /** Adds the handlers of a new connection. */
    public static void install(
            ChannelPipeline pipeline,
            RestLimits limits,
            RequestBudget requestBudget,
            Timeouts timeouts,
            StreamHandlers handlers) {
        DefaultHttp2Connection connection = new DefaultHttp2Connection(true);
        CountingFlowController flow = new CountingFlowController(connection);
        connection.remote().flowController(flow);
        Http2FrameCodec codec = new Builder(connection)
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(STREAMS_MAX)
                        .maxHeaderListSize(limits.headerBytesMax()))
                .validateRequiredPseudoHeaders(true)
                .encoderEnforceMaxQueuedControlFrames(CONTROL_FRAMES_MAX)
                .decoderEnforceMaxSmallContinuationFrames(CONTINUATIONS_MAX)
                .decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .gracefulShutdownTimeoutMillis(LINGER_MILLIS)
                .build();
        codec.setCumulator(CompactCumulator.INSTANCE);
        codec.decoder().frameListener(new KnownFrames(codec.decoder().frameListener()));
        Http2Streams streams = new Http2Streams(connection, flow, limits.bodyBytesMax());
        // Keep reading while the node stops, because pending responses depend on the client's window updates.
        BodyBudget budget = new BodyBudget(pipeline.channel(), requestBudget, () -> false);
        timeouts.multiplexed(streams);
        pipeline.addLast(budget)
                .addLast(codec)
                .addLast(new Http2MultiplexHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        Timeouts own = timeouts.ofStream();
                        stream.pipeline()
                                .addLast(own)
                                .addLast(new Http2StreamFrameToHttpObjectCodec(true))
                                .addLast(handlers.create(own, new Http2Wire(streams), budget));
                    }
                }))
                .addLast(new Http2Connection(streams, budget));
    }

    /** Builds a {@link HeaderLimitCodec} on an existing connection object. */
    private static final class Builder extends Http2FrameCodecBuilder {
        Builder(DefaultHttp2Connection connection) {
            var _ = connection(connection);
        }

        @Override
        protected Http2FrameCodec build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            Http2FrameCodec codec = new HeaderLimitCodec(encoder, decoder, settings);
            codec.gracefulShutdownTimeoutMillis(gracefulShutdownTimeoutMillis());
            return codec;
        }
    }

    /**
     * Sends GOAWAY, so that an HTTP/2 client starts no more requests; open ones are still answered. Returns false for
     * an HTTP/1.1 connection.
     */
    public static boolean goAway(Channel channel) {
        if (channel.pipeline().get(Http2Connection.class) == null) {
            return false;
        }
        var _ = channel.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
        return true;
    }

    /**
     * The response bytes that an HTTP/2 client has not received; 0 for HTTP/1.1. Must run on the connection's event
     * loop.
     */
    public static long unsentBytes(Channel channel) {
        Http2Connection connection = channel.pipeline().get(Http2Connection.class);
        return connection == null ? 0 : connection.streams.unsentBytes();
    }

    /** Discards connection-level frames (SETTINGS, PING, GOAWAY), which the codec has already handled. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object frame) {
        ReferenceCountUtil.release(frame);
    }

    /**
     * Stops reading from a client that does not read. Flow control does not limit headers, resets or PING
     * acknowledgements.
     */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        budget.read(ctx.channel().isWritable());
    }

    /** Runs before Netty closes the streams. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        streams.onClosed();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("closing the HTTP/2 connection from {}: {}", ctx.channel().remoteAddress(), cause.toString());
        var _ = ctx.close();
    }
}
