// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fetches files from a peer in chunks, and requests a lost chunk again. One thread uses an instance once.
 *
 * <p>The caller supplies the RPC that requests a chunk, and a {@link Sink} that checks and stores each answer. Requests
 * are pipelined as far as the {@link TransferWindow} allows, also across files, because there may be thousands of small
 * ones. To resume a transfer, ask for the ranges that are still missing.
 *
 * @param <A> the RPC's answer
 */
public final class FileFetcher<A> {
    /** Bounds the requests for small files, many of which fit into the window. */
    private static final int REQUESTS_MAX = 64;

    private static final long PAUSE_MILLIS = 100;

    /** A lost chunk ends the transfer if none has arrived for this long. */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** A part of a file. */
    public record Range(String file, long offset, long length) {
        /** A whole file of unknown length, whose end the sink must recognize. */
        public static Range untilEnd(String file) {
            return new Range(file, 0, Long.MAX_VALUE);
        }
    }

    /** Receives the answers on the fetching thread, in the order of their arrival. */
    @FunctionalInterface
    public interface Sink<A> {
        /**
         * Returns false if it wants no more of this file. Any exception but {@link ChunkLostException} ends the
         * transfer.
         */
        boolean accept(Range chunk, A answer) throws IOException, InterruptedException;
    }

    /** Thrown by a sink to have a chunk requested again. */
    public static final class ChunkLostException extends IOException {
        private static final long serialVersionUID = 1;

        public ChunkLostException(String message) {
            super(message);
        }
    }

    private record Call<A>(Range chunk, CompletableFuture<A> answer, long tookNanos) {}

    private final NodeClock clock;
    private final int chunkBytes;
    private final int requestsMax;
    private final BooleanSupplier isStopped;
    private final Function<Range, CompletableFuture<A>> rpc;
    private final TransferWindow window = new TransferWindow();
    private final Deque<Range> wanted = new ArrayDeque<>();
    private final Set<String> endedFiles = new HashSet<>();
    // Holds at most the requests in flight.
    private final BlockingQueue<Call<A>> completed = new LinkedBlockingQueue<>();
    private int inFlight;
    private long inFlightBytes;

    private FileFetcher(
            NodeClock clock,
            int chunkBytes,
            int requestsMax,
            BooleanSupplier isStopped,
            Function<Range, CompletableFuture<A>> rpc) {
        this.clock = clock;
        this.chunkBytes = chunkBytes;
        this.requestsMax = requestsMax;
        this.isStopped = isStopped;
        this.rpc = rpc;
    }

    /**
     * Keeps enough requests in flight to fill the link.
     *
     * @param rpc must complete each future within a timeout. A future that fails ends the transfer
     */
    public static <A> FileFetcher<A> pipelined(
            NodeClock clock, int chunkBytes, Function<Range, CompletableFuture<A>> rpc) {
        return new FileFetcher<>(clock, chunkBytes, REQUESTS_MAX, () -> false, rpc);
    }

    /**
     * Sends one request at a time, for a peer that prepares the file when it is asked for the first chunk.
     *
     * @param isStopped ends the wait for an answer, on a thread that is not interrupted for that
     */
    public static <A> FileFetcher<A> sequential(
            NodeClock clock, int chunkBytes, BooleanSupplier isStopped, Function<Range, CompletableFuture<A>> rpc) {
        return new FileFetcher<>(clock, chunkBytes, 1, isStopped, rpc);
    }

    /** Blocks until the sink has accepted each chunk of these ranges, or has ended its file. */
    public void fetch(List<Range> ranges, Sink<A> sink) throws IOException, InterruptedException {
        wanted.addAll(ranges);
        long arrivedNanos = clock.nanos();
        for (fillWindow(); inFlight > 0; fillWindow()) {
            Call<A> call = awaitCall();
            Range chunk = call.chunk;
            inFlight--;
            inFlightBytes -= chunk.length;
            if (endedFiles.contains(chunk.file)) {
                continue;
            }
            if (call.answer.isCompletedExceptionally()) {
                Throwable failure = call.answer.exceptionNow();
                throw new IOException(failure.toString(), failure);
            }
            try {
                if (!sink.accept(chunk, call.answer.resultNow())) {
                    endedFiles.add(chunk.file);
                }
                arrivedNanos = clock.nanos();
                window.arrived(call.tookNanos);
            } catch (ChunkLostException lost) {
                if (clock.nanos() - arrivedNanos > SILENCE_NANOS_MAX) {
                    throw lost;
                }
                window.lost();
                wanted.addFirst(chunk);
                if (inFlight == 0) {
                    clock.sleep(PAUSE_MILLIS); // no request is in flight to wait for, and the link may recover later
                }
            }
        }
    }

    private void fillWindow() {
        while (inFlight < requestsMax && inFlightBytes < (long) window.chunks() * chunkBytes) {
            Range chunk = nextChunk();
            if (chunk == null) {
                return;
            }
            inFlight++;
            inFlightBytes += chunk.length;
            long askedNanos = clock.nanos();
            CompletableFuture<A> answer = rpc.apply(chunk);
            var _ = answer.whenComplete((_, _) -> completed.add(new Call<>(chunk, answer, clock.nanos() - askedNanos)));
        }
    }

    private @Nullable Range nextChunk() {
        Range next = wanted.poll();
        while (next != null && (next.length <= 0 || endedFiles.contains(next.file))) {
            next = wanted.poll();
        }
        if (next == null || next.length <= chunkBytes) {
            return next;
        }
        wanted.addFirst(new Range(next.file, next.offset + chunkBytes, next.length - chunkBytes));
        return new Range(next.file, next.offset, chunkBytes);
    }

    private Call<A> awaitCall() throws IOException, InterruptedException {
        while (true) {
            Call<A> call = completed.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            if (call != null) {
                return call;
            }
            if (isStopped.getAsBoolean()) {
                throw new IOException("the replica has stopped");
            }
        }
    }
}
