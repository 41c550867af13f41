// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.router.Router;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.time.NodeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.MockTicker;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** An embedded connection with a mock clock, whose client reads only as many bytes as the test allows. */
final class SlowChannel extends EmbeddedChannel {
    /** The bytes that the client has read so far. */
    final StringBuilder received = new StringBuilder();

    private final MockTicker time;
    private int readableBytes;
    private boolean isRunning;

    SlowChannel(MockTicker time, RespLimits limits, Router router, InputBudget budget) {
        super(builder().ticker(time).handlers(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel opened) {
                opened.pipeline()
                        .addLast(new RespConnection(
                                limits,
                                ClientOrigins.DIRECT,
                                new RespLoop(budget, router.requestBudget(), NodeClock.ofSystem()),
                                router.loopContext(opened.eventLoop())));
            }
        }));
        this.time = time;
    }

    RespConnection connection() {
        return pipeline().get(RespConnection.class);
    }

    void send(String bytes) {
        writeInbound(Unpooled.copiedBuffer(bytes, StandardCharsets.ISO_8859_1));
    }

    void endInput() {
        pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        runPendingTasks();
    }

    /** Netty's embedded channel runs pending tasks whenever one writes; a real event loop runs them one at a time. */
    @Override
    public void runPendingTasks() {
        if (!isRunning) {
            isRunning = true;
            try {
                super.runPendingTasks();
            } finally {
                isRunning = false;
            }
        }
    }

    void allowRead(int bytes) {
        readableBytes += bytes;
        flush();
        runPendingTasks();
    }

    void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            time.advance(1, TimeUnit.SECONDS);
            runScheduledPendingTasks();
            runPendingTasks();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) {
        while (out.current() instanceof ByteBuf bytes && (readableBytes > 0 || !bytes.isReadable())) {
            int count = Math.min(readableBytes, bytes.readableBytes());
            received.append(bytes.toString(bytes.readerIndex(), count, StandardCharsets.ISO_8859_1));
            out.removeBytes(count);
            readableBytes -= count;
        }
    }
}
