// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Backups of several clusters with the same name in one target. */
final class IncarnationsTest extends BackupFixture {
    private final History second = new History(2, SEED);

    private Leader backUpBoth(Origin ofFirst, Origin ofSecond) {
        new Leader(history, Map.of(), ofFirst).write(20);
        second.pass(Duration.ofHours(1));
        return new Leader(second.started(), Map.of(), ofSecond);
    }

    @Test
    void anArchiveThatNeedsAMissingKeyIsNamed() throws IOException {
        Leader leader = new Leader(history);
        for (int i = 0; i < 4; i++) {
            leader.write(5);
        }
        Inventory found = Inventory.read(files);
        assertThat(found.archiveErrors(files)).isEmpty();

        target.ofMissingKey = "-" + reaches().getFirst().end().index() + "-";

        assertThat(found.archiveErrors(files).get(reaches().getFirst().backup().id()))
                .contains("/log/", "needs another key");
    }

    @Test
    void aRestoreRefusesToGuessAndFollowsTheChoice() throws IOException {
        var _ = backUpBoth(new Origin(0, 1), new Origin(0, 2));

        refuses(RestorePoint.NEWEST, "Choose one with --incarnation");
        refuses(at(second.agreedClockMillis()), "0000000000000001 (");
        recovers(RestorePoint.NEWEST.in(Set.of(1L)), history, history.appliedIndex());
        recovers(at(second.agreedClockMillis()).in(Set.of(1L)), history, history.appliedIndex());
        recovers(RestorePoint.NEWEST.in(Set.of(2L)), second, second.appliedIndex());
        recovers(at(history.agreedClockMillis()), history, history.appliedIndex());
    }

    @Test
    void aRestoreDoesNotOverlookAnIncarnationWhoseKeyIsMissing() throws IOException {
        var _ = backUpBoth(new Origin(0, 1), new Origin(0, 2));
        target.ofMissingKey = GroupFiles.folderOf(1);

        refuses(RestorePoint.NEWEST, "needs another key");
        refuses(RestorePoint.NEWEST.in(Set.of(99L)), "needs another key");
        assertThat(Recovery.beginsAfter(files, at(history.agreedClockMillis()))).isFalse();
        recovers(RestorePoint.NEWEST.in(Set.of(2L)), second, second.appliedIndex());
    }

    @Test
    void theClustersIdChoosesAmongGroupsThatWereAddedLater() throws IOException {
        var _ = backUpBoth(new Origin(3, 71), new Origin(5, 72));

        refuses(RestorePoint.NEWEST, "of cluster 0000000000000047");
        recovers(RestorePoint.NEWEST.in(Set.of(71L)), history, history.appliedIndex());
    }

    @Test
    void anotherBootstrapNeverDeletesTheBackups() throws IOException {
        Leader leader = backUpBoth(new Origin(0, 1), new Origin(0, 2));

        for (int day = 0; day < 5; day++) {
            second.pass(Duration.ofDays(1));
            leader.work();
        }

        recovers(RestorePoint.NEWEST.in(Set.of(1L)), history, history.appliedIndex());
    }

    @Test
    void backupsOfOlderReleasesAreDistinguishedByTheirTopologyVersions() throws IOException {
        history.follow(4);
        var _ = backUpBoth(new Origin(0, 0), new Origin(0, 0));
        for (Path origin : named("/origin/")) {
            Files.delete(origin);
        }
        refuses(RestorePoint.NEWEST, "Choose one with --incarnation");

        files.put(new EpochMarker(2, 0, 9).name(), Bytes.EMPTY);

        assertThat(new Incarnations(Inventory.read(files)).rivals()).isEmpty();
        recovers(RestorePoint.NEWEST, second, second.appliedIndex());
    }
}
