// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.time.Duration;
import java.util.function.Function;

/** One direction of a route, which delays, blocks or drops the bytes of all connections that use it. */
public final class Link {
    /** Up to 8 MiB, like the kernel's buffers on a long-distance link. */
    private static final int CHUNKS_MAX = 256;

    /** Far more than senders keep in flight, because a full queue would add to the delay. */
    private static final int DELAYED_CHUNKS_MAX = 8192;

    /** What happens to the bytes of one read. All but {@code FORWARD} drop them and end the connection. */
    public enum Action {
        FORWARD,
        /** Closes both sides at once. */
        CLOSE,
        /** Resets the sender's connection, which tells it that its bytes may not have been read. */
        RESET,
        /** Reads on until the sender has closed too, so that it sees a receiver that got everything. */
        DRAIN
    }

    private final int chunksMax;
    private final Function<byte[], Action> filter;
    private long totalBytes;
    private int cuts;
    private LinkSpeed speed = LinkSpeed.UNLIMITED;
    private Latency latency = Latency.NONE;
    /** When the last admitted byte will have been transmitted, excluding latency. */
    private long freeAtNanos = System.nanoTime();

    /** Creates a link that forwards everything at once. */
    public Link() {
        this(CHUNKS_MAX, _ -> Action.FORWARD);
    }

    private Link(int chunksMax, Function<byte[], Action> filter) {
        this.chunksMax = chunksMax;
        this.filter = filter;
    }

    /** Creates a link with a fixed delay, and buffers so large that it does not limit the throughput. */
    public static Link delayed(Duration oneWay) {
        Link link = new Link(DELAYED_CHUNKS_MAX, _ -> Action.FORWARD);
        link.latency(new Latency(oneWay, Duration.ZERO));
        return link;
    }

    /** Creates a link that shows the bytes of each read to a filter. Several connections may call it at once. */
    public static Link filtered(Function<byte[], Action> filter) {
        return new Link(CHUNKS_MAX, filter);
    }

    /** The most reads that one connection has in flight. */
    int chunksMax() {
        return chunksMax;
    }

    Action actionFor(byte[] bytes) {
        return filter.apply(bytes);
    }

    synchronized long totalBytes() {
        return totalBytes;
    }

    /** Blocks all bytes until the link has been restored as many times as it was cut. */
    public synchronized void cut() {
        cuts++;
    }

    public synchronized void restore() {
        if (cuts == 0) {
            throw new IllegalStateException("the link is not cut");
        }
        cuts--;
        notifyAll();
    }

    public synchronized void speed(LinkSpeed chosen) {
        speed = chosen;
        freeAtNanos = System.nanoTime();
    }

    public synchronized void latency(Latency chosen) {
        latency = chosen;
    }

    /** Counts bytes that are sent now, and returns the {@code System.nanoTime} at which they will arrive. */
    synchronized long admit(int bytes) {
        totalBytes += bytes;
        long now = System.nanoTime();
        freeAtNanos = Math.max(now, freeAtNanos) + speed.nanosFor(bytes);
        return freeAtNanos + speed.delay().toNanos() + latency.drawNanos();
    }

    /** Waits until the link is not cut. */
    synchronized void await() throws InterruptedException {
        while (cuts > 0) {
            wait();
        }
    }
}
