// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.control.backup.MovedDatabases.Subject;
import io.meridian.control.backup.MovedDatabases.Summary;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Placement;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.limit.Quota;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MovedDatabasesTest {
    @Test
    void aSwitchIsRolledBackOnlyIfTheTargetIsKnownNotToHaveOpened() throws Exception {
        Database database = database();
        Layout first = database.firstLayout();
        KeyOwnership left =
                new KeyOwnership(first.main(), first, first.moved(Bytes.EMPTY, "eu/1"), KeyOwnership.Stage.LEFT, 1, 0);

        assertThat(backups(database, left, false).requireComplete(Subject.of(database), left.group()))
                .isEqualTo(first);
        assertThatThrownBy(() -> backups(database, left, true).requireComplete(Subject.of(database), left.group()))
                .hasMessageContaining("group eu/1, whose archive has a gap at that time")
                .hasMessageEndingWith("--time 1970-01-01T00:00:01Z");
    }

    @Test
    void aSwitchIsNotRolledBackIfTheTargetsFirstBackupIsLater() throws Exception {
        Database database = database();
        Layout first = database.firstLayout();
        KeyOwnership left =
                new KeyOwnership(first.main(), first, first.moved(Bytes.EMPTY, "eu/1"), KeyOwnership.Stage.LEFT, 1, 0);
        // The target is absent, as in the result of BackupReader.existingAt.
        MovedDatabases backups = new MovedDatabases(
                Set.of(left.group()),
                _ -> new Summary(Map.of(database.id(), left), 2_000, false, 1, new BitSet(), Set.of()));

        assertThatThrownBy(() -> backups.requireComplete(Subject.of(database), left.group()))
                .hasMessageContaining("eu/1");
    }

    private static Database database() {
        return new Database(
                "default",
                0,
                new Placement(new RegionId("us")),
                Consistency.parse("session"),
                Consistency.parse("eventual"),
                Optional.empty(),
                Optional.empty(),
                Quota.NONE,
                List.of());
    }

    private static MovedDatabases backups(Database database, KeyOwnership left, boolean hasReceiverGap) {
        return new MovedDatabases(
                Set.of(left.group(), "eu/1"),
                group -> group.equals(left.group())
                        ? new Summary(Map.of(database.id(), left), 2_000, false, 1, new BitSet(), Set.of())
                        : new Summary(Map.of(), 1_000, hasReceiverGap, 2, new BitSet(), Set.of()));
    }
}
