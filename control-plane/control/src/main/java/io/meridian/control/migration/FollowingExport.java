// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Outcome.State;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a Redis up to date with a database, from a node's {@link ExportFeed}. Runs once, on one thread; {@link #finish}
 * may be called from any thread.
 *
 * <p>It keeps no position. After any failure of the node or of Redis it starts a new feed, which copies all keys.
 */
public final class FollowingExport {
    private static final long PAUSE_MILLIS = 100;
    private static final long RETRY_MILLIS = 500;
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How often the sentinels are asked. A master that is cut off from them does not learn of its failover. */
    private static final long LOOKUP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A node whose replica is staler than this is left for the next one. */
    private static final long STALENESS_MILLIS_MAX = 10_000;

    /** How long no round may succeed. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final NodeClock clock;
    private final Plan plan;
    private final Import.Progress progress;
    private final RedisActivity activity = new RedisActivity();
    private volatile @Nullable Long cutoverNanos;

    // What each group reported first.
    private final Map<String, Change.Origin> origins = new HashMap<>();
    private final Set<Long> earlierImports = new HashSet<>(Set.of(0L));
    private long generation;
    private boolean isSaved;
    private boolean hasStarted;
    private boolean hasFinishedRound;
    private long roundNanos;
    // The Redis has had every write that was acknowledged before this time; null until a copy is complete.
    private @Nullable Long completeNanos;
    private long reportedNanos;
    private long changes;

    /** A node's admin port. */
    @FunctionalInterface
    public interface Node {
        /** Calls {@link Exports#CHANGES} for the database; a node that does not respond counts as refusing. */
        Outcome call(Map<String, String> parameters);
    }

    /**
     * The options of an export.
     *
     * @param nodes tried in turn when one fails
     * @param replaces whether the Redis may have keys or functions
     * @param rdbFile receives those before they are replaced; if empty, they are lost
     * @param cutoverTimeout how long the Redis may take to catch up after {@link #finish}
     */
    public record Plan(
            List<Node> nodes,
            RedisDeployment redis,
            boolean replaces,
            Optional<Path> rdbFile,
            Duration cutoverTimeout) {}

    /** The node cannot continue its feed. */
    private static final class NodeException extends IOException {
        private static final long serialVersionUID = 1;

        NodeException(String message) {
            super(message);
        }
    }

    public FollowingExport(Plan plan, Import.Progress progress, NodeClock clock) {
        if (plan.redis instanceof RedisCluster) {
            throw new IllegalArgumentException("an export needs a single master, and cannot fill a Redis Cluster");
        }
        this.clock = clock;
        this.plan = plan;
        this.progress = progress;
        this.reportedNanos = clock.nanos() - REPORT_INTERVAL_NANOS;
    }

    /**
     * Stops the export once the Redis has every write that has been acknowledged by now. An export that has not started
     * yet leaves the Redis unchanged.
     */
    public void finish() {
        cutoverNanos = clock.nanos();
    }

    /** Checks the Redis without changing it; empty if the export could start. */
    public Optional<Outcome> refusal() {
        try (ExportTarget _ = connect()) {
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(Outcome.refused(describe(failed)));
        } catch (MigrationException stop) {
            return Optional.of(stopped(stop));
        }
    }

    public Outcome run() {
        try {
            for (int node = 0, failures = 1; ; failures++) {
                try (ExportTarget target = connect()) {
                    new Feed(plan.nodes.get(node), target).follow();
                    return Outcome.done(
                            target.address() + " has every write that was acknowledged before the cutover; later "
                                    + "writes to the database are not exported");
                } catch (IOException failed) {
                    if (failed instanceof NodeException) {
                        node = (node + 1) % plan.nodes.size();
                    } else {
                        // The Redis may have lost its keys.
                        completeNanos = null;
                    }
                    awaitRetry(failed, failures);
                }
            }
        } catch (MigrationException stop) {
            return stopped(stop);
        }
    }

    private ExportTarget connect() throws IOException {
        ExportTarget target = ExportTarget.open(master(), activity);
        try {
            if (!hasStarted && !plan.replaces && !target.isEmpty()) {
                throw MigrationException.unavailable(
                        target.address()
                                + " has keys or functions: --replace overwrites them, and deletes those that the database lacks; add --save FILE to keep a copy");
            }
            return target;
        } catch (IOException | RuntimeException failed) {
            target.close();
            throw failed;
        }
    }

    private RedisAddress master() throws IOException {
        return Objects.requireNonNull(plan.redis.masters().get(RedisDeployment.UNSHARDED));
    }

    /**
     * The keys cannot tell whether the Redis has their last copy: one that the database lacks was either deleted there,
     * or never imported. So all are saved. A write that the file misses ends the export before it changes anything.
     */
    private void save(RedisAddress redis, Path path) {
        String text = "saving the keys of " + redis + " to " + path;
        try (RedisSource source = new RedisSource(redis, true, clock);
                RdbOutput file = new RdbOutput(path)) {
            source.copyTo(file.whole(), (bytes, total) -> {
                requireNoSignal();
                if (isReportDue()) {
                    progress.report(text, bytes, total);
                }
            });
            file.finish();
        } catch (IOException failed) {
            throw MigrationException.unavailable(text + " has failed: " + FileErrors.text(failed)
                    + (failed instanceof RedisLink.RefusedException refused && refused.isForbidden()
                            ? ". If the Redis forbids replication, back it up in another way, and use --accept-loss instead of --save"
                            : ""));
        }
        isSaved = true;
        progress.report("saved the keys and functions of " + redis + " to " + path, 0, 0);
    }

    /** Before the export has started, a signal means that the operator wants to keep the Redis as it is. */
    private void requireNoSignal() {
        if (cutoverNanos != null) {
            throw MigrationException.unavailable("the command was stopped before the export started");
        }
    }

    private boolean isReportDue() {
        boolean isDue = clock.nanos() - reportedNanos >= REPORT_INTERVAL_NANOS;
        if (isDue) {
            reportedNanos = clock.nanos();
        }
        return isDue;
    }

    /** Until the export has started, each node is tried only once, so that a wrong address fails fast. */
    private void awaitRetry(IOException failed, int failures) {
        if (hasStarted ? clock.nanos() - roundNanos > TIMEOUT.toNanos() : failures >= plan.nodes.size()) {
            throw MigrationException.unavailable(describe(failed));
        }
        requireTimeLeft(describe(failed));
        progress.report(lag() + "; retrying: " + describe(failed), 0, 0);
        Import.pause(RETRY_MILLIS, clock);
    }

    private String describe(IOException failed) {
        return (failed instanceof NodeException ? "" : plan.redis + " cannot be used: ") + RedisLink.reasonOf(failed);
    }

    private void requireTimeLeft(String obstacle) {
        Long cutover = cutoverNanos;
        if (cutover != null && clock.nanos() - cutover > plan.cutoverTimeout.toNanos()) {
            throw MigrationException.unavailable(
                    "the cutover has not succeeded within " + plan.cutoverTimeout.toSeconds() + " s: " + obstacle);
        }
    }

    /**
     * The Redis may have the last copy: a failover loses writes, a cluster that has lost its disks starts empty, and an
     * import from this Redis may have flushed the database and then failed.
     */
    private void requireSameHistory(Change.Origin origin) {
        if (!hasFinishedRound) {
            earlierImports.add(origin.lastImport());
        }
        if (!earlierImports.contains(origin.lastImport())) {
            throw MigrationException.unavailable("an import has changed the database; the Redis keeps its keys");
        }
        Change.Origin first = origins.computeIfAbsent(origin.group(), _ -> origin);
        if (first.incarnation() != origin.incarnation()
                || first.epoch() != origin.epoch()
                || origin.generation() < generation) {
            throw MigrationException.unavailable("the node's group " + origin.group()
                    + " does not continue the database that was followed, because of a failover or lost disks; the "
                    + "Redis keeps its keys");
        }
        generation = origin.generation();
    }

    private Outcome stopped(MigrationException stop) {
        if (!hasStarted) {
            return Outcome.refused(stop.getMessage() + "\nnothing was exported");
        }
        return new Outcome(
                stop.isDataError() ? State.FAILED : State.INCOMPLETE,
                stop.getMessage() + "\nthe Redis may lack writes (" + lag()
                        + "). --replace --save FILE starts over, and moves whatever only the Redis has to that file");
    }

    private String lag() {
        return completeNanos == null
                ? "no complete copy"
                : String.format(Locale.ROOT, "%.1f s behind", (clock.nanos() - completeNanos) / 1e9);
    }

    /** One feed from one node into one connection. */
    private final class Feed {
        private final Node node;
        private final ExportTarget target;
        private final String run = UUID.randomUUID().toString();
        private long number;
        private String whyBehind = "";
        private long lookupNanos = clock.nanos();

        Feed(Node node, ExportTarget target) {
            this.node = node;
            this.target = target;
        }

        /** Returns once the cutover has succeeded. */
        void follow() throws IOException {
            boolean isNodeUsable = true;
            try {
                while (!applyRound()) {
                    requireTimeLeft(target.isCopying() ? "keys are still being copied" : whyBehind);
                    if (!target.isCopying() && cutoverNanos == null) {
                        Import.pause(PAUSE_MILLIS, clock);
                    }
                }
            } catch (NodeException failed) {
                isNodeUsable = false;
                throw failed;
            } finally {
                if (isNodeUsable) {
                    // If this fails, the node drops the feed a little later.
                    var _ = call(Exports.END);
                }
            }
        }

        /** Applies a round, and returns whether it has completed the cutover. */
        private boolean applyRound() throws IOException {
            long startNanos = clock.nanos();
            Change.RoundEnd end = applyChunks();
            hasFinishedRound = true;
            roundNanos = clock.nanos();
            if (end.stalenessMillis() > STALENESS_MILLIS_MAX && plan.nodes.size() > 1) {
                throw new NodeException("the node is far behind its leader, or has none");
            }
            whyBehind = end.isExact()
                    ? "the node is behind its leader, or large keys take long to send"
                    : "clients keep writing to the database";
            if (roundNanos - lookupNanos > LOOKUP_INTERVAL_NANOS) {
                requireSameMaster();
            }
            if (target.isCopying() || end.stalenessMillis() == Long.MAX_VALUE) {
                return false;
            }
            long complete = startNanos - TimeUnit.MILLISECONDS.toNanos(end.stalenessMillis());
            completeNanos = complete;
            Long cutover = cutoverNanos;
            if (cutover == null || complete - cutover < 0 || !end.isExact()) {
                return false;
            }
            requireSameMaster();
            target.verify();
            return true;
        }

        private Change.RoundEnd applyChunks() throws IOException {
            while (true) {
                ByteReader chunk = new ByteReader(fetch());
                if (!hasStarted && !isSaved && plan.rdbFile.isPresent() && !target.isEmpty()) {
                    // Only now, so that an export that the node refuses leaves no file.
                    save(target.address(), plan.rdbFile.get());
                }
                // After the wait for the node, during which the applications may have returned.
                target.verify();
                if (!hasStarted) {
                    requireNoSignal();
                    hasStarted = true;
                    roundNanos = clock.nanos();
                    progress.report(
                            "exporting to " + target.address() + "; Ctrl-C or SIGTERM starts the cutover", 0, 0);
                }
                report();
                while (!chunk.isAtEnd()) {
                    Change change = read(chunk);
                    if (change instanceof Change.Origin origin) {
                        requireSameHistory(origin);
                    }
                    target.apply(change);
                    if (change instanceof Change.RoundEnd end) {
                        return end;
                    }
                    changes += change instanceof Change.Key || change instanceof Change.Deletion ? 1 : 0;
                }
            }
        }

        private static Change read(ByteReader chunk) {
            try {
                return Change.read(chunk);
            } catch (CorruptBytesException odd) {
                throw MigrationException.ofData("the node has sent " + odd.getMessage());
            }
        }

        private Bytes fetch() throws NodeException {
            while (true) {
                Outcome answer = call(number);
                if (answer.state() == State.FAILED) {
                    throw MigrationException.ofData(answer.message());
                }
                Optional<byte[]> chunk = ExportChunks.decoded(answer.message());
                if (chunk.isPresent()) {
                    number++;
                    return Bytes.of(chunk.get());
                }
                if (answer.state() != State.UNDER_WAY || !answer.message().isEmpty()) {
                    throw new NodeException(answer.message());
                }
                requireTimeLeft("the node sends nothing");
                report();
            }
        }

        private Outcome call(long piece) {
            return node.call(Map.of(
                    Operation.Request.RUN,
                    run,
                    Operation.Request.CHUNK,
                    Long.toString(piece),
                    ExportFeed.RDB_VERSION,
                    Integer.toString(target.rdbVersion())));
        }

        private void requireSameMaster() throws IOException {
            RedisAddress master = master();
            if (!master.equals(target.address())) {
                throw new IOException(master + " has taken over");
            }
            lookupNanos = clock.nanos();
        }

        private void report() {
            if (isReportDue()) {
                progress.report(
                        lag() + ", " + changes + " keys sent" + (target.isCopying() ? "; copying all keys" : ""), 0, 0);
            }
        }
    }
}
