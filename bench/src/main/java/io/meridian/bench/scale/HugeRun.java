// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.scale;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.OpenLoop;
import io.meridian.bench.load.SteadyReads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * One command on a huge value, and the latency of other clients' reads while it ran.
 *
 * @param nanos the command's duration
 * @param refusal its error reply; empty if it succeeded
 * @param reads the read latencies in nanoseconds, for each of {@link #LEVELS}
 */
public record HugeRun(long nanos, String refusal, List<Histogram> reads) {
    /** The consistency levels of the readers. */
    public static final List<String> LEVELS = List.of("eventual", "session", "linearizable");

    /** The timeout for the client that runs the commands. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The minimum time for which reads are recorded, so that a command's deferred work is included. */
    private static final Duration RECORDING_MIN = Duration.ofSeconds(1);

    private static final Duration LEAD = Duration.ofMillis(200);

    /** Runs one of the commands of {@link HugeValues}, whose data must exist, while other clients read. */
    public static HugeRun measure(Target target, RespClient client, String line)
            throws IOException, InterruptedException {
        List<OpenLoop.Flow> readers = LEVELS.stream()
                .map(level -> SteadyReads.flow(target.withConsistency(level), HugeValues.smallKey(1)))
                .toList();
        try (OpenLoop reads = OpenLoop.start(readers)) {
            Thread.sleep(LEAD); // let the reads run first, so that connection setup is not measured
            reads.startRecording();
            long started = System.nanoTime();
            String refusal = "";
            try {
                client.run(line.split(" ", -1));
            } catch (IOException refused) {
                refusal = String.valueOf(refused.getMessage());
            }
            long nanos = System.nanoTime() - started;
            Thread.sleep(RECORDING_MIN.minusNanos(nanos)); // the rest of the recording interval, if any
            return new HugeRun(nanos, refusal, reads.stop().flows());
        }
    }

    /** The read latencies at one consistency level. */
    public Histogram readsAt(String level) {
        return reads.get(LEVELS.indexOf(level));
    }

    /** Combines two runs of a command: the longer duration, and the reads of both. */
    HugeRun merge(HugeRun other) {
        List<Histogram> all = reads.stream().map(Histogram::copy).toList();
        for (int level = 0; level < all.size(); level++) {
            all.get(level).add(other.reads.get(level));
        }
        return new HugeRun(Math.max(nanos, other.nanos), refusal.isEmpty() ? other.refusal : refusal, all);
    }
}
