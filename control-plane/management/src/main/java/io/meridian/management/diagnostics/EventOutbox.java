// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import io.meridian.http.BodyStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The events of a stream that its client has yet to read. Thread-safe. */
final class EventOutbox implements BodyStream {
    /**
     * Limit (diagnostics): Console: a monitor's unread events | {BYTES_MAX}, plus one event | Their commands are
     * counted in {@code dropped}
     */
    static final int BYTES_MAX = 256 << 10;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    // All guarded by the monitor.
    private final Queue<byte[]> events = new ArrayDeque<>();
    private @Nullable CompletableFuture<Optional<byte[]>> reader;
    private long bytes;
    private boolean isEnded;

    /** Adds an event, unless too much is unread or the stream has ended. Returns whether it did. */
    synchronized boolean offer(byte[] event) {
        if (isEnded || bytes >= BYTES_MAX) {
            return false;
        }
        if (reader == null) {
            events.add(event);
            bytes += event.length;
        } else {
            reader.complete(Optional.of(event));
            reader = null;
        }
        return true;
    }

    /** Ends the stream with this event. Unread ones are discarded, because the client may have lost its access. */
    synchronized void end(byte[] last) {
        events.clear();
        bytes = 0;
        var _ = offer(last);
        isEnded = true;
    }

    synchronized boolean isEnded() {
        return isEnded;
    }

    @Override
    public synchronized CompletionStage<Optional<byte[]>> next() {
        byte[] event = events.poll();
        if (event == null && !isEnded) {
            reader = new CompletableFuture<>();
            return reader;
        }
        bytes -= event == null ? 0 : event.length;
        return CompletableFuture.completedFuture(Optional.ofNullable(event));
    }

    @Override
    public synchronized void close() {
        isEnded = true;
        events.clear();
        closed.complete(null);
    }

    /** Completes once the response has ended, or its client has left. */
    CompletableFuture<Void> closed() {
        return closed;
    }
}
