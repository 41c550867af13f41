// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.Epoch;
import io.meridian.proto.TopologyRecord;
import io.meridian.store.common.Membership;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.membership.ClosedReplicas;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node a has a replica of group ap/1, and then learns a topology without that group. */
final class LeftoverReplicasTest {
    private static final RegionId AP = new RegionId("ap");
    private static final RegionId EU = new RegionId("eu");
    private static final NodeId SELF = new NodeId("a");
    private static final GroupId ADDED = new GroupId(AP, 1);
    private static final Topology SEED = new Topology(
            "test", List.of(new Region(AP, List.of(node("a", AP))), new Region(EU, List.of(node("b", EU)))));

    @TempDir
    private Path store;

    private interface Edit {
        void make(TopologyEdit edit) throws RefusedException;
    }

    private static NodeAddress node(String name, RegionId region) {
        return new NodeAddress(new NodeId(name), region, HostPort.parse(name + ":7400"));
    }

    private static Topology after(Topology before, Edit change) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        change.make(edit);
        return ChangeCompletion.completed(edit.build("a change", "", _ -> true));
    }

    private static Topology withGroup(Topology before) throws RefusedException {
        return after(
                before,
                edit -> assertThat(edit.addGroup(AP, List.of(), _ -> true)).isEqualTo(ADDED));
    }

    private static Topology withoutGroup(Topology before) throws RefusedException {
        Group group = before.group(ADDED);
        return after(before, edit -> {
            edit.removeGroup(ADDED, _ -> Optional.empty());
            edit.markEmpty(group);
        });
    }

    private static Topology failedOver(Topology before, String group) throws RefusedException {
        return after(before, edit -> {
            edit.skipToVersion(before.version() + 1_000);
            edit.startEpoch(GroupId.parse(group), Epoch.getDefaultInstance());
        });
    }

    private Path replicaIn(Topology topology) throws StoreException {
        String name = Membership.raftNameOf(
                ADDED + "@" + topology.group(ADDED).lineage().getSince());
        return ReplicaFolder.open(store.resolve("groups").resolve(name), "test", "a", "ap/1", List.of("a"))
                .directory();
    }

    private KnownTopology follow(Topology own, Topology next) {
        KnownTopology known = new KnownTopology(own).followedBy(next, SELF);
        new LeftoverReplicas(new ClosedReplicas(store)).dispose(known, _ -> true);
        return known;
    }

    @Test
    void aForgottenGroupStaysInPlaceAcrossRestartsAndFailoversUntilItIsAdopted() throws Exception {
        Topology lost = withGroup(SEED);
        Path replica = replicaIn(lost);
        new TopologyFile(store).write(follow(lost, failedOver(SEED, "ap/0")));

        KnownTopology restarted = new TopologyFile(store).read().orElseThrow();
        KnownTopology known = restarted.followedBy(failedOver(restarted.topology(), "ap/0"), SELF);
        Topology adopted = known.adopted(SELF);

        assertThat(replica).exists();
        assertThat(adopted.group(ADDED)).isEqualTo(lost.group(ADDED));
        assertThat(known.followedBy(adopted, SELF).hasForgotten()).isFalse();
    }

    @Test
    void aRemovedGroupIsDeletedOnlyOnceAllRegionsKnowOfThat() throws Exception {
        Topology own = withGroup(SEED);
        Path replica = replicaIn(own);
        KnownTopology known = new KnownTopology(own).followedBy(failedOver(withoutGroup(own), "ap/0"), SELF);
        LeftoverReplicas leftovers = new LeftoverReplicas(new ClosedReplicas(store));

        leftovers.dispose(known, _ -> false);
        assertThat(replica).exists();
        leftovers.dispose(known, _ -> true);

        assertThat(known.hasForgotten()).isFalse();
        assertThat(replica).doesNotExist();
        assertThat(store.resolve("kept")).doesNotExist();
    }

    private static Topology withClosedOnDemandGroup(Topology before) throws RefusedException {
        Topology added = withGroup(before);
        TopologyRecord.Builder record = added.record().toBuilder();
        record.getGroupsBuilder(added.groups().indexOf(added.group(ADDED)))
                .getTenancyBuilder()
                .setIsOnDemand(true);
        return OnDemandEdits.closed(new Topology(record.build()), List.of(ADDED), true);
    }

    /** Follows versions, of which all regions have only the last. */
    private void followAll(Topology... versions) {
        LeftoverReplicas leftovers = new LeftoverReplicas(new ClosedReplicas(store));
        for (Topology version : versions) {
            leftovers.dispose(new KnownTopology(version), _ -> false);
        }
        leftovers.dispose(new KnownTopology(versions[versions.length - 1]), _ -> true);
    }

    @Test
    void anAutomaticRemovalByVersion030NeedsNoTombstone() throws Exception {
        Topology closed = withClosedOnDemandGroup(SEED);
        Path replica = replicaIn(closed);
        Topology removed = OnDemandEdits.removed(closed, ADDED);

        followAll(closed, removed, after(removed, edit -> edit.addNode(node("added", AP))));

        assertThat(replica).doesNotExist();
        assertThat(store.resolve("kept")).doesNotExist();
    }

    @Test
    void anyOtherRemovalWithoutATombstoneKeepsTheReplica() throws Exception {
        Topology closed = withClosedOnDemandGroup(SEED);
        TopologyEdit byOperator = new TopologyEdit(closed);
        byOperator.removeGroup(ADDED, _ -> Optional.empty());
        Topology newEpoch = failedOver(closed, "ap/1");
        Topology newMetadata = withClosedOnDemandGroup(failedOver(SEED, "ap/0"));
        List<List<Topology>> histories = List.of(
                List.of(closed, byOperator.build("remove a group without a leader", "", _ -> true)),
                List.of(closed, OnDemandEdits.removed(newEpoch, ADDED)),
                List.of(newEpoch, OnDemandEdits.removed(newEpoch, ADDED)),
                List.of(newMetadata, OnDemandEdits.removed(newMetadata, ADDED)));

        for (List<Topology> history : histories) {
            var _ = replicaIn(history.getFirst());
            followAll(history.toArray(Topology[]::new));
        }

        assertThat(store.resolve("kept").toFile().list()).hasSameSizeAs(histories);
    }

    @Test
    void aGroupThatWasFoundEmptyAfterItsOwnFailoverIsKept() throws Exception {
        Topology lost = withGroup(SEED);
        var _ = replicaIn(lost);

        var _ = follow(lost, withoutGroup(failedOver(lost, "ap/1")));

        assertThat(store.resolve("kept")).isDirectoryContaining("glob:**/ap-1-*");
    }

    @Test
    void aGroupWhoseNameBothSidesGaveOutIsKept() throws Exception {
        Topology lost = withGroup(SEED);
        var _ = replicaIn(lost);

        KnownTopology known = follow(lost, withGroup(failedOver(SEED, "ap/0")));

        assertThat(known.hasForgotten()).isFalse();
        assertThat(store.resolve("kept")).isDirectoryContaining("glob:**/ap-1-*");
    }

    @Test
    void aForgottenNodeReturnsAndARemovedOneDoesNot() throws Exception {
        Topology shared = after(SEED, edit -> edit.addNode(node("removed", AP)));
        Topology lost = after(shared, edit -> edit.addNode(node("added", AP)));
        Topology survivor = after(failedOver(shared, "ap/0"), edit -> edit.removeNode(new NodeId("removed")));

        assertThat(follow(lost, survivor).adopted(SELF).nodesOf(AP)).containsExactly(node("a", AP), node("added", AP));
    }
}
