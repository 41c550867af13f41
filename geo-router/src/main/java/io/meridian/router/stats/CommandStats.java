// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandDiagnostics.Bucket;
import io.meridian.engine.command.CommandDiagnostics.LatencyHistogram;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Spec;
import io.meridian.engine.report.ScriptReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntToLongFunction;

/**
 * Per-command call counts, errors and latencies since CONFIG RESETSTAT, for INFO and LATENCY HISTOGRAM.
 *
 * <p>Latencies are sampled, see {@link LoopCommandStats}. Safe for any thread.
 */
public final class CommandStats {
    /**
     * The buckets of a command's histogram. Each bound is twice the previous one, from a microsecond to over an hour.
     */
    private static final int BUCKETS = 33;

    /** The limits on the number and length of counted error codes, because scripts can invent any code. */
    private static final int CODES_MAX = 128;

    private static final int CODE_LENGTH_MAX = 64;

    private final int commands;
    private final IntToLongFunction allCalls;
    private final AtomicLongArray callsBefore;
    private final AtomicLongArray callsInScripts;
    private final AtomicLongArray rejected;
    private final AtomicLongArray failed;
    private final AtomicLongArray nanos;
    // The histograms of all commands, concatenated.
    private final AtomicLongArray buckets;
    private final Map<String, Long> errors = new ConcurrentHashMap<>();
    private final LongAdder errorReplies = new LongAdder();

    /** @param allCalls a command's calls since the node started, by spec id */
    CommandStats(CommandTable table, IntToLongFunction allCalls) {
        this.commands = table.commands().size();
        this.allCalls = allCalls;
        this.callsBefore = new AtomicLongArray(commands);
        this.callsInScripts = new AtomicLongArray(commands);
        this.rejected = new AtomicLongArray(commands);
        this.failed = new AtomicLongArray(commands);
        this.nanos = new AtomicLongArray(commands);
        this.buckets = new AtomicLongArray(commands * BUCKETS);
    }

    /**
     * One command's counts.
     *
     * @param calls the calls by clients and scripts
     * @param micros the total run time of all calls
     * @param rejected the calls that were rejected before they ran
     * @param failed the calls that ran and returned an error
     */
    public record Counts(long calls, long micros, long rejected, long failed) {
        /** Whether the command was ever sent. */
        public boolean isAny() {
            return calls + rejected > 0;
        }
    }

    /** Records a number of calls with about the same run time. */
    void recordTime(Spec command, long nanosOfEach, long calls) {
        long positive = Math.max(0, nanosOfEach);
        int bucket = Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(positive >> 10));
        buckets.addAndGet(command.id() * BUCKETS + bucket, calls);
        nanos.addAndGet(command.id(), positive * calls);
    }

    /** Counts a command that was rejected before it ran. */
    void rejected(Optional<Spec> command, Reply.Failure error) {
        command.ifPresent(known -> rejected.incrementAndGet(known.id()));
        count(error);
    }

    /** Counts a command that returned an error. */
    void failed(Spec command, Reply.Failure error) {
        failed.incrementAndGet(command.id());
        count(error);
    }

    /** Counts a script's calls of a command. Their time counts as the script's. */
    void ranInScript(Spec command, ScriptReport.Count count) {
        callsInScripts.addAndGet(command.id(), count.calls());
        if (count.failed() + count.rejected() > 0) {
            failed.addAndGet(command.id(), count.failed());
            rejected.addAndGet(command.id(), count.rejected());
        }
    }

    private void count(Reply.Failure error) {
        errorReplies.increment();
        String code = error.code();
        if (code.length() <= CODE_LENGTH_MAX && (errors.size() < CODES_MAX || errors.containsKey(code))) {
            errors.merge(code, 1L, Long::sum);
        }
    }

    public Counts of(Spec command) {
        int id = command.id();
        return new Counts(
                allCalls.applyAsLong(id) - callsBefore.get(id) + callsInScripts.get(id),
                nanos.get(id) / 1_000,
                rejected.get(id),
                failed.get(id));
    }

    /** A command's latency histogram; empty if none of its calls was timed. */
    public Optional<LatencyHistogram> timesOf(Spec command) {
        List<Bucket> filled = new ArrayList<>();
        long calls = 0;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            long inBucket = buckets.get(command.id() * BUCKETS + bucket);
            if (inBucket > 0) {
                calls += inBucket;
                // The bucket's upper bound as Redis' histogram reports it, with two significant digits.
                filled.add(new Bucket((1032L << bucket) - 1, calls));
            }
        }
        return filled.isEmpty() ? Optional.empty() : Optional.of(new LatencyHistogram(filled));
    }

    /** The number of error replies, by error code. */
    public SortedMap<String, Long> errors() {
        return new TreeMap<>(errors);
    }

    /** All error replies since the node started, including those whose codes are not tracked. */
    public long errorReplies() {
        return errorReplies.sum();
    }

    /** Resets all counts to zero. */
    public void reset() {
        for (int id = 0; id < commands; id++) {
            callsBefore.set(id, allCalls.applyAsLong(id));
            callsInScripts.set(id, 0);
            rejected.set(id, 0);
            failed.set(id, 0);
            nanos.set(id, 0);
        }
        for (int i = 0; i < buckets.length(); i++) {
            buckets.set(i, 0);
        }
        errors.clear();
    }
}
