// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.List;
import java.util.Optional;

/**
 * A node's command diagnostics: MONITOR, SLOWLOG, LATENCY and HOTKEYS.
 *
 * <p>A session sees only commands sent to its own database. Latency figures cover all databases of the node.
 */
public interface CommandDiagnostics {
    /** MONITOR: streams every later command for this database to the connection. */
    Reply monitor();

    /** The commands that took longer than {@code slowlog-log-slower-than}, newest first. */
    List<SlowCommand> slowCommands();

    /** SLOWLOG RESET. */
    void resetSlowLog();

    /** The latency monitor's threshold in milliseconds; 0 if it is off. */
    long latencyThresholdMillis();

    /** The recorded latency events, sorted by name. */
    List<LatencyEvents> latencyEvents();

    /** LATENCY RESET: clears these events, or all if the list is empty; returns how many were cleared. */
    int resetLatencyEvents(List<String> kinds);

    /** The latency histogram of a command; empty if it has not run. */
    Optional<LatencyHistogram> histogramOf(Spec command);

    /** Starts tracking the database's hot keys; returns false and does nothing if tracking is already running. */
    boolean startHotKeys(HotKeys.Options options);

    /** Stops tracking hot keys; returns false if tracking was not running. */
    boolean stopHotKeys();

    /** Discards the results of hot-key tracking, which must be stopped. */
    void resetHotKeys();

    /** The results since tracking last started; empty if it never started or was reset. */
    Optional<HotKeys> hotKeys();

    /**
     * A slow log entry.
     *
     * @param id increases with each entry
     * @param micros execution time, excluding queueing
     * @param args the first arguments, truncated if long, without secrets
     * @param address the client's address
     * @param clientName empty if the client has set none
     */
    record SlowCommand(long id, long epochSeconds, long micros, List<Bytes> args, String address, String clientName) {}

    /**
     * The history of one latency event.
     *
     * @param samples the worst latency of each second, oldest first; never empty
     * @param millisMax the all-time maximum, including samples that were dropped
     */
    record LatencyEvents(String kind, List<Sample> samples, long millisMax) {
        public Sample latest() {
            return samples.getLast();
        }
    }

    /** The worst latency within one second. */
    record Sample(long epochSeconds, long millis) {}

    /**
     * A cumulative latency histogram.
     *
     * @param buckets the buckets in ascending order; never empty, and the last one counts all calls
     */
    record LatencyHistogram(List<Bucket> buckets) {
        public long calls() {
            return buckets.getLast().calls();
        }

        /** The latency at a quantile given in thousandths, in microseconds, rounded up to a power of two. */
        public double microsOf(int perMille) {
            for (Bucket bucket : buckets) {
                if (bucket.calls() * 1_000 >= calls() * perMille) {
                    return bucket.nanosMax() / 1_000.0;
                }
            }
            throw new IllegalArgumentException(perMille + " per mille is out of range");
        }
    }

    /** A cumulative bucket: the number of calls that took at most {@code nanosMax}. */
    record Bucket(long nanosMax, long calls) {}
}
