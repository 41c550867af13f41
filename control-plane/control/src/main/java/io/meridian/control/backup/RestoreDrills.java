// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.backup.DrillResult.Verdict;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.MetricRegistry;
import io.meridian.control.doctor.Check;
import io.meridian.control.doctor.Finding;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the restore drills of a cluster, and reports the last one. Thread-safe.
 *
 * <p>The metadata group's leader runs them. The last result is in the backup target, so the next leader continues the
 * schedule and keeps reporting a failure.
 */
final class RestoreDrills implements Check {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreDrills.class);
    private static final String METRICS = "meridian.backup.drill.";

    /** The pause between two looks at the schedule. It also lets the archives catch up before a second attempt. */
    private static final Duration PAUSE = Duration.ofMinutes(1);

    /** A drill that has not passed is repeated this many times per interval. */
    private static final int RETRIES_PER_INTERVAL = 4;

    /** A drill that has not ended this long after its interval counts as incomplete, whatever has kept it. */
    private static final Duration OVERDUE = Duration.ofHours(1);

    private final Target target;
    private final String file;
    private final Duration interval;
    private final Attempt attempt;
    private final NodeClock clock;
    private volatile boolean isLeading;
    // Empty unless this node runs the drills.
    private volatile Optional<DrillResult> last = Optional.empty();
    // Whether the target has yet to take the last result. Only the leader's task uses it.
    private volatile boolean isUnsaved;

    /** One check of the newest backups. */
    @FunctionalInterface
    interface Attempt {
        /** Returns soon after the tenure is lost, with any report. */
        Report run(LeaderTasks.Tenure tenure) throws InterruptedException;
    }

    /** @param problem empty if the attempt has passed */
    record Report(Verdict verdict, String problem) {}

    RestoreDrills(Target target, String cluster, Duration interval, Attempt attempt, NodeClock clock) {
        this.target = target;
        // Region names contain no underscore.
        this.file = cluster + "/_drill/last";
        this.interval = interval;
        this.attempt = attempt;
        this.clock = clock;
    }

    void addTo(MetricRegistry meters) {
        meters.gauge(
                METRICS + "succeeded.timestamp.seconds",
                "Unix time of the last restore drill that passed; 0 if none has, or if another node runs the drills.",
                Map.of(),
                () -> last.map(DrillResult::passedMillis).orElse(0L) / 1_000.0);
        meters.gauge(
                METRICS + "failed",
                "1 if the last restore drill found that a restore would fail or lack data.",
                Map.of(),
                () -> last.filter(result -> result.verdict() == Verdict.FAILED).isPresent() ? 1 : 0);
        meters.gauge(
                METRICS + "incomplete",
                "1 if the last restore drill could not finish, for example for lack of memory or disk space, or if none"
                        + " has ended yet, or for an hour longer than its interval.",
                Map.of(),
                () -> isIncomplete() ? 1 : 0);
    }

    /** A drill leaves no result if it hangs, if the leader changes meanwhile, or if the target is unusable. */
    boolean isIncomplete() {
        return last.map(result -> result.verdict() == Verdict.INCOMPLETE || isOverdue(result))
                .orElse(isLeading);
    }

    private boolean isOverdue(DrillResult result) {
        return clock.wallMillis() - result.millis() > interval.plus(OVERDUE).toMillis();
    }

    /** Runs the drills that become due, until the tenure is lost. */
    void lead(LeaderTasks.Tenure tenure) throws InterruptedException {
        isLeading = true;
        try {
            while (tenure.isHeld()) {
                refresh();
                // First, so that a new cluster has its backups, and a node that has just started is left in peace.
                pause(tenure);
                runIfDue(tenure);
            }
        } finally {
            isLeading = false;
            last = Optional.empty();
            isUnsaved = false;
        }
    }

    private void pause(LeaderTasks.Tenure tenure) {
        long endNanos = clock.nanos() + Math.min(PAUSE.toNanos(), interval.toNanos());
        while (tenure.isHeld() && endNanos - clock.nanos() > 0) {
            clock.park(Math.min(endNanos - clock.nanos(), 1_000_000_000));
        }
    }

    /** Saves or loads the last result. Returns false if the target is unusable, which other findings report. */
    private boolean refresh() {
        try {
            if (isUnsaved) {
                target.put(file, last.orElseThrow().encoded());
                isUnsaved = false;
            } else {
                last = load();
            }
            return true;
        } catch (IOException failed) {
            LOG.debug("no restore drill runs while {} is unusable: {}", target, FileErrors.text(failed));
            return false;
        }
    }

    private Optional<DrillResult> load() throws IOException {
        try {
            return DrillResult.decoded(target.get(file));
        } catch (NoSuchFileException | UnusableException _) {
            return Optional.empty();
        }
    }

    void runIfDue(LeaderTasks.Tenure tenure) throws InterruptedException {
        if (!tenure.isHeld() || !refresh() || !last.map(this::isOutdated).orElse(true)) {
            return;
        }
        long passedMillis = last.map(DrillResult::passedMillis).orElse(0L);
        Report report = attempt.run(tenure);
        if (report.verdict() == Verdict.FAILED) {
            // A move or a new group can leave the archives of a running cluster inconsistent for some seconds.
            pause(tenure);
            report = tenure.isHeld() ? attempt.run(tenure) : report;
        }
        // A target that has become unusable meanwhile has its own finding, and the drill is due when it is back.
        if (!tenure.isHeld() || (report.verdict() == Verdict.INCOMPLETE && !refresh())) {
            return;
        }
        long millis = clock.wallMillis();
        if (report.verdict() == Verdict.PASSED) {
            LOG.info("the restore drill has passed");
            passedMillis = millis;
        } else {
            LOG.warn("the restore drill has not passed: {}", report.problem());
        }
        DrillResult result = new DrillResult(report.verdict(), millis, passedMillis, report.problem());
        last = Optional.of(result);
        isUnsaved = true;
        var _ = refresh();
    }

    private boolean isOutdated(DrillResult result) {
        long pauseMillis = interval.toMillis() / (result.verdict() == Verdict.PASSED ? 1 : RETRIES_PER_INTERVAL);
        // The result is in the future if the clock has been set back.
        return Math.abs(clock.wallMillis() - result.millis()) >= pauseMillis;
    }

    @Override
    public List<Finding> findings() {
        return last.flatMap(this::findingOf).stream().toList();
    }

    private Optional<Finding> findingOf(DrillResult result) {
        String drill = "the restore drill of " + Instant.ofEpochMilli(result.millis());
        String again = " To repeat the drill within a minute, delete " + target + "/" + file + ".";
        return switch (result.verdict()) {
            case PASSED ->
                isOverdue(result)
                        ? Optional.of(new Finding(
                                Finding.Severity.WARNING,
                                "restore-drill-incomplete",
                                drill + " was the last that has ended",
                                "Unless one is still running, check that the metadata group keeps its leader for as"
                                        + " long as a drill takes, and that the backup storage responds."))
                        : Optional.empty();
            case FAILED ->
                Optional.of(new Finding(
                        Finding.Severity.CRITICAL,
                        "restore-drill-failed",
                        drill + " has failed: " + result.problem(),
                        "If it names a damaged file under sleeping/, segments/ or _indexes/, delete that file from the "
                                + "backup target; keep any other. Run 'meridian admin backup', and confirm with "
                                + "'meridian admin check-backup'." + again));
            case INCOMPLETE ->
                Optional.of(new Finding(
                        Finding.Severity.WARNING,
                        "restore-drill-incomplete",
                        drill + " could not finish: " + result.problem(),
                        "Give this node what the drill lacks, or set 'backup.drill-interval: 0s' and run 'meridian "
                                + "admin check-backup' regularly on another machine." + again));
        };
    }
}
