// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.PartSpec;
import io.meridian.engine.placement.Layout;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Passes a group with every registered part through the engine's mechanisms, and compares their bytes. */
class EveryPartTest {
    private final MovingGroup us = PartFormatsTest.filled(FeatureLevels.LEVEL_5);
    private final MovingGroup eu =
            new MovingGroup("eu/0", GroupState.initialized(AllCommands.TABLE, 2, 2, FeatureLevels.LEVEL_4), 0);
    private final Layout split = us.move(Layout.first(us.name), "a:", eu, _ -> {});
    private final List<Item> filled = itemsOf(us.state);

    private record Item(PartSpec part, int tag, int database, Bytes content) {}

    private static List<Item> itemsOf(GroupState state) {
        List<Item> items = new ArrayList<>();
        for (DatabasePart part : state.parts().all()) {
            part.freeze((tag, database, content) -> {
                ByteWriter out = new ByteWriter(64);
                content.accept(out);
                items.add(new Item(part.spec(), tag, database, out.toBytes()));
            });
        }
        return items;
    }

    private GroupState loadedFromSnapshot() throws IOException {
        byte[] snapshot = SnapshotTest.save(us.state).toArray();
        return SnapshotReader.read(new ByteArrayInputStream(snapshot), AllCommands.TABLE, Runnable::run);
    }

    private Stream<String> changedIn(GroupState state) {
        List<Item> now = itemsOf(state);
        return filled.stream()
                .filter(item -> !now.contains(item))
                .map(item -> item.part().name())
                .distinct();
    }

    @Test
    void everyPartIsFilled() {
        assertThat(us.state.parts().all())
                .allSatisfy(part -> assertThat(filled)
                        .extracting(Item::tag)
                        .as(part.spec().name())
                        .containsAll(part.spec().snapshotTags()));
    }

    @Test
    void aSnapshotKeepsAll() throws IOException {
        assertThat(itemsOf(loadedFromSnapshot())).isEqualTo(filled);
    }

    @Test
    void sleepKeepsAll() {
        SleepingReplica replica = new SleepingReplica(us.state, true);
        assertThat(replica.sleep(0)).isTrue();
        replica.wake(0);

        assertThat(itemsOf(us.state)).isEqualTo(filled);
    }

    @Test
    void aFailoverChangesOnlyTheUsersTermsAndTheEpochs() {
        us.apply(new Section.Epoch(2));

        assertThat(changedIn(us.state)).containsExactly("users", "leader epochs");
    }

    @Test
    void aRestoreChangesOnlyWhatDescribesTheOldCluster() throws IOException {
        GroupState restored = loadedFromSnapshot();
        restored.resetForRestore();

        assertThat(changedIn(restored))
                .isSubsetOf(
                        "cluster metadata", "key ownership", "subscriber counts", "leader epochs", "regional quorums");
    }

    @Test
    void aMoveBringsEachPartThatHasAMoveTag() {
        var _ = us.move(split, "", eu, _ -> {});

        assertThat(itemsOf(eu.state))
                .extracting(Item::tag)
                .containsAll(filled.stream()
                        .filter(item -> !item.part().moveTags().isEmpty())
                        .map(Item::tag)
                        .toList());
    }

    @Test
    void deletingTheDatabasesLeavesOnlyWhatBelongsToNone() {
        for (int database : List.of(0, OpenDatabases.SYSTEM_ID + 1)) {
            var _ = us.write(OpenDatabases.SYSTEM_ID, CatalogCommands.dropLine(database));
        }

        assertThat(itemsOf(us.state))
                .allSatisfy(item -> assertThat(item.part().scope()).isIn(PartSpec.Scope.CLUSTER, PartSpec.Scope.GROUP));
    }
}
