// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.geo;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.Words;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** One client's steady writes to random keys, in the background; each is timed, and an error is counted. */
final class TimedWrites implements AutoCloseable {
    private final RespClient client;
    private final FutureTask<Tally> writing;
    private volatile boolean isOver;

    /**
     * What clients have met.
     *
     * @param error the words of one of the errors; empty for none
     */
    record Tally(long writes, long longestNanos, long errors, String error) {
        static final Tally NONE = new Tally(0, 0, 0, "");

        Tally plus(Tally other) {
            return new Tally(
                    writes + other.writes,
                    Math.max(longestNanos, other.longestNanos),
                    errors + other.errors,
                    error.isEmpty() ? other.error : error);
        }
    }

    /** Begins at once; the client is closed with this. */
    TimedWrites(RespClient client, int keys, String value, SplittableRandom random) {
        this.client = client;
        writing = new FutureTask<>(() -> {
            Tally tally = Tally.NONE;
            while (!isOver) {
                tally = tally.plus(write(Words.key(random.nextInt(keys)), value));
                Thread.sleep(SteadyWrites.PAUSE_MILLIS); // the pace of the load
            }
            return tally;
        });
        Thread.ofPlatform().daemon().name("timed-writes").start(writing);
    }

    private Tally write(String key, String value) {
        long started = System.nanoTime();
        try {
            client.call("SET", key, value);
            return new Tally(1, System.nanoTime() - started, 0, "");
        } catch (IOException failed) {
            return new Tally(1, System.nanoTime() - started, 1, String.valueOf(failed.getMessage()));
        }
    }

    /** Waits for the write that is under way, and makes no more. */
    Tally end() throws IOException, InterruptedException {
        isOver = true;
        try {
            return writing.get();
        } catch (ExecutionException failed) {
            throw new IOException("the writes in the background failed", failed.getCause());
        }
    }

    @Override
    public void close() throws IOException {
        isOver = true;
        client.close();
    }
}
