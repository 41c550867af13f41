// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.backup.DrillResult.Verdict;
import io.meridian.control.backup.RestoreDrills.Report;
import io.meridian.control.doctor.Finding;
import io.meridian.store.backup.FolderTarget;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreDrillsTest {
    private static final Report PASSED = new Report(Verdict.PASSED, "");
    private static final Report FAILED = new Report(Verdict.FAILED, "group us/0: it is\ndamaged");
    private static final long MIB = 1 << 20;

    private final AtomicLong nanos = new AtomicLong();
    private final Queue<Report> reports = new ArrayDeque<>();
    private final NodeClock clock =
            new NodeClock(nanos::get, () -> Instant.EPOCH.plusNanos(nanos.get()), new NodeClock.Waiter() {
                @Override
                public void sleep(Duration time) {
                    park(time.toNanos());
                }

                @Override
                public void park(long more) {
                    nanos.addAndGet(more);
                }
            });

    @TempDir
    private Path folder;

    private RestoreDrills newLeader() {
        return new RestoreDrills(new FolderTarget(folder), "shop", Duration.ofDays(1), _ -> reports.remove(), clock);
    }

    /** Lets a new leader look at the schedule after some hours, and expects exactly these attempts. */
    private List<Finding> after(int hours, Report... attempts) throws InterruptedException {
        nanos.addAndGet(Duration.ofHours(hours).toNanos());
        reports.addAll(List.of(attempts));
        RestoreDrills drills = newLeader();
        drills.runIfDue(() -> true);
        assertThat(reports).isEmpty();
        return drills.findings();
    }

    @Test
    void eachLeaderContinuesTheScheduleAndReportsTheLastResult() throws InterruptedException {
        assertThat(after(0, PASSED)).isEmpty();
        assertThat(after(23)).isEmpty();
        assertThat(after(1, FAILED, FAILED)).singleElement().satisfies(finding -> {
            assertThat(finding.check()).isEqualTo("restore-drill-failed");
            assertThat(finding.remedy()).contains("under sleeping/, segments/ or _indexes/", "'meridian admin backup'");
        });
        assertThat(after(5))
                .singleElement()
                .extracting(Finding::problem)
                .asString()
                .endsWith(FAILED.problem());
        assertThat(after(1, new Report(Verdict.INCOMPLETE, "no space")))
                .extracting(Finding::check)
                .containsExactly("restore-drill-incomplete");
        assertThat(after(6, PASSED)).isEmpty();
    }

    @Test
    void aFailureThatTheSecondAttemptDoesNotConfirmIsNotReported() throws InterruptedException {
        assertThat(after(0, FAILED, PASSED)).isEmpty();
    }

    @Test
    void aDrillWhoseTargetDisappearsIsRepeatedOnceItIsBack() throws InterruptedException, IOException {
        Path volume = Files.createDirectory(folder.resolve("volume"));
        RestoreDrills.Attempt attempt =
                _ -> reports.isEmpty() && volume.toFile().delete()
                        ? new Report(Verdict.INCOMPLETE, "there is no folder")
                        : reports.remove();
        RestoreDrills drills = new RestoreDrills(new FolderTarget(volume), "shop", Duration.ofDays(1), attempt, clock);
        drills.runIfDue(() -> true);

        Files.createDirectory(volume);
        reports.add(PASSED);
        drills.runIfDue(() -> true);

        assertThat(reports).isEmpty();
        assertThat(drills.findings()).isEmpty();
    }

    @Test
    void aDamagedResultOrAClockThatWasSetBackMakesADrillDue() throws InterruptedException, IOException {
        assertThat(after(100, PASSED)).isEmpty();
        assertThat(after(-50, PASSED)).isEmpty();
        Files.writeString(folder.resolve("shop/_drill/last"), "PASSED\nx\n\n");
        assertThat(after(0, PASSED)).isEmpty();
    }

    @Test
    void drillsThatNeverEndCountAsIncomplete() throws InterruptedException {
        assertThat(seenByALeaderThatIsReplacedDuringItsDrill()).containsExactly("incomplete");

        assertThat(after(0, PASSED)).isEmpty();
        nanos.addAndGet(Duration.ofHours(24).toNanos());
        assertThat(seenByALeaderThatIsReplacedDuringItsDrill()).isEmpty();

        nanos.addAndGet(Duration.ofHours(1).toNanos());
        assertThat(seenByALeaderThatIsReplacedDuringItsDrill())
                .containsExactly("incomplete", "restore-drill-incomplete");
    }

    private List<String> seenByALeaderThatIsReplacedDuringItsDrill() throws InterruptedException {
        List<String> seen = new ArrayList<>();
        AtomicBoolean leads = new AtomicBoolean(true);
        RestoreDrills[] drills = new RestoreDrills[1];
        RestoreDrills.Attempt attempt = _ -> {
            seen.addAll(drills[0].isIncomplete() ? List.of("incomplete") : List.of());
            drills[0].findings().forEach(finding -> seen.add(finding.check()));
            leads.set(false);
            return PASSED;
        };
        drills[0] = new RestoreDrills(new FolderTarget(folder), "shop", Duration.ofDays(1), attempt, clock);

        drills[0].lead(leads::get);

        assertThat(drills[0].isIncomplete()).as("at a node that does not lead").isFalse();
        return seen;
    }

    @Test
    void theChildsHeapFitsBesideAFullNodeAndOtherPrograms() {
        assertThat(DrillProcess.heapBytesBeside(512 * MIB, 8192 * MIB, 4096 * MIB))
                .isEqualTo(512 * MIB);
        assertThat(DrillProcess.heapBytesBeside(1024 * MIB, 2048 * MIB, Long.MAX_VALUE) / MIB)
                .isEqualTo(341);
        assertThat(DrillProcess.heapBytesBeside(512 * MIB, 8192 * MIB, 500 * MIB))
                .isNegative();
    }

    @Test
    void runningOutOfMemoryIsAFailureOnlyWithTheNodesHeap() {
        assertThat(DrillProcess.reportOf(3, folder, MIB, MIB).verdict()).isEqualTo(Verdict.FAILED);
        assertThat(DrillProcess.reportOf(3, folder, MIB, 2 * MIB).verdict()).isEqualTo(Verdict.INCOMPLETE);
    }
}
