// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static io.meridian.control.controller.FailoverCompletionTest.region;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.proto.Change;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, this release and f06eacd9 must recognize each other's changes. */
final class ChangeKeyTest {
    private static final Topology SEED = new Topology("test", List.of(region("us", "us-1")));

    /** The stored descriptions, by which release f06eacd9 compares the kinds that it knows. */
    private static final Map<ChangeKey, String> RELEASED = Map.ofEntries(
            entry(ChangeKind.ADD_NODE.of("us-4", "us", "h:7400"), "add node us-4 to us at h:7400"),
            entry(ChangeKind.JOIN.of("us-4"), "add node us-4, at its own request"),
            entry(ChangeKind.REMOVE_NODE.of("us-4"), "remove node us-4"),
            entry(ChangeKind.PROMOTE.of("us-4"), "promote node us-4"),
            entry(ChangeKind.PROMOTE_IN_GROUP.of("us-4", "us/0"), "promote node us-4 in us/0"),
            entry(ChangeKind.DEMOTE.of("us-4"), "demote node us-4"),
            entry(ChangeKind.DEMOTE_IN_GROUP.of("us-4", "us/0"), "demote node us-4 in us/0"),
            entry(ChangeKind.SET_VOTERS.of("us/0", "[us-1, eu-1]"), "give group us/0 the voters [us-1, eu-1]"),
            entry(ChangeKind.RESTORE_VOTERS.of(), "restore the number of voters"),
            entry(ChangeKind.SPREAD_VOTERS.of("eu/1"), "spread the voters of group eu/1 over three regions"),
            entry(ChangeKind.SPREAD_METADATA.of(), "keep the metadata group spread over three regions"),
            entry(ChangeKind.UNSPREAD_METADATA.of(), "leave the metadata group's voters to the operator"),
            entry(ChangeKind.ADD_REGION.of("us"), "add region us"),
            entry(ChangeKind.REMOVE_REGION.of("us"), "remove region us"),
            entry(ChangeKind.ADD_GROUP.of("us"), "add a group to us"),
            entry(ChangeKind.REMOVE_GROUP.of("us/1"), "remove group us/1"),
            entry(ChangeKind.BALANCE.of(), "balance the votes"),
            entry(ChangeKind.BALANCE_REGION.of("us"), "balance the votes of us"),
            entry(ChangeKind.LIMIT_REPLICAS.of("3", "us"), "keep each group on 3 of the nodes of us"),
            entry(ChangeKind.UNLIMIT_REPLICAS.of("us"), "keep each group on all nodes of us"),
            entry(ChangeKind.FIT_REPLICAS.of(), "give each group as many replicas as its regions allow"),
            entry(
                    ChangeKind.MOVE_REPLICA.of("us/0", "us-1", "us-4"),
                    "move the replica of group us/0 from us-1 to us-4"),
            entry(ChangeKind.SWITCHOVER_GROUP.of("us/0", "eu"), "switch group us/0 over to eu"),
            entry(ChangeKind.SWITCHOVER_REGION.of("us", "eu"), "switch the groups of us over to eu"),
            entry(ChangeKind.FAILOVER_GROUP.of("us/0", "eu"), "fail group us/0 over to eu"),
            entry(ChangeKind.FAILOVER_REGION.of("us", "eu"), "fail the groups of us over to eu"),
            entry(ChangeKind.MOVE_DATABASE.of("shop", "eu"), "move database shop to eu"),
            entry(
                    ChangeKind.MOVE_PREFIX.of("100%s:", "shop", "eu/1"),
                    "move the keys '100%s:' of database shop to eu/1"),
            entry(ChangeKind.CANCEL_MOVE.of(), "cancel the move"),
            entry(
                    ChangeKind.PLACE_GROUP.of("shop", "eu", "[eu, us]"),
                    "give the group of database shop the home eu and the regions [eu, us]"));

    private static TopologyChanges.ChangeRequest request(ChangeKey key) {
        return new TopologyChanges.ChangeRequest(key, "run-1", false, false);
    }

    private static Topology started(ChangeKey key) {
        return request(key).start(new TopologyEdit(SEED), new ReplicaReports(SEED, Map.of()));
    }

    @Test
    void everyKindHasAPinnedDescription() {
        assertThat(RELEASED.keySet()).extracting(ChangeKey::kind).containsExactlyInAnyOrder(ChangeKind.values());
    }

    @Test
    void aChangeStoredWithoutAKeyMatchesOnlyItsOwnRequest() {
        RELEASED.forEach((key, description) -> {
            Topology stored = new TopologyEdit(SEED).build(description, "run-1", _ -> true);

            assertThat(RELEASED.keySet())
                    .filteredOn(other -> request(other).isLastOf(stored))
                    .containsExactly(key);
        });
    }

    @Test
    void aNewChangeDiffersFromTheOldReleasesOnlyByItsKey() {
        RELEASED.forEach((key, description) -> {
            Change old = new TopologyEdit(SEED)
                    .build(description, "run-1", _ -> true)
                    .record()
                    .getChange();

            assertThat(started(key).record().getChange().toBuilder().clearKey().build())
                    .isEqualTo(old);
        });
    }

    @Test
    void aStoredKeyDecidesWhateverTheDescription() {
        ChangeKey key = ChangeKind.REMOVE_NODE.of("us-2");
        ChangeKey other = ChangeKind.REMOVE_NODE.of("us-3");
        Change reworded = started(key).record().getChange().toBuilder()
                .setDescription(other.description())
                .build();

        assertThat(key.matches(reworded)).isTrue();
        assertThat(other.matches(reworded)).isFalse();
        assertThat(ChangeKind.PROMOTE.of("us-2").matches(reworded)).isFalse();
    }

    @Test
    void aCompletedChangeIsFoundAfterAnOldNodeStartsTheNextOne() {
        ChangeKey key = ChangeKind.BALANCE.of();
        Topology later = new TopologyEdit(ChangeCompletion.completed(started(key)))
                .build("remove node us-4", "run-2", _ -> true);

        assertThat(request(key).earlierIn(later)).isPresent();
        assertThat(request(key).repeats(later)).isFalse();
        assertThat(request(ChangeKind.REMOVE_NODE.of("us-4")).repeats(later)).isTrue();
    }
}
