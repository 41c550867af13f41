// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.MoveRecord;
import io.meridian.router.route.InternalProposer;
import io.meridian.server.node.Serving;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a new mover recovers from the move steps that the source and the target have recorded. */
final class SettleIT {
    private static final Layout FROM = Layout.first("us/0");
    private static final Layout TO = FROM.moved(Bytes.of("moved:"), "us/1");
    private static final MoveRecord MOVE = MoveRecord.newBuilder()
            .setSource("us/0")
            .setTarget("us/1")
            .setFrom(ByteString.copyFrom(FROM.encoded()))
            .setTo(ByteString.copyFrom(TO.encoded()))
            .build();

    @TempDir
    private Path folder;

    /** This state arises when a failover loses the end of an earlier, aborted move and everything after it. */
    @Test
    void sourceThatReleasedOtherKeysTakesThemBack() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWhoseTargetHasOpened(cluster);
            InternalProposer proposer = node.router().newProposer();
            adopted(proposer, "us/0").propose(Step.LEAVE, FROM.moved(Bytes.of("stays"), "us/1"));

            var _ = new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle();

            assertThatOnlyTheMovedKeysAreRefused(proposer);
        }
    }

    /** A mover sees this state if its target was partitioned and failed over, and another move has finished since. */
    @Test
    void sourceThatFinishedAnotherMoveIsLeftUnchanged() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWhoseTargetHasOpened(cluster);
            InternalProposer proposer = node.router().newProposer();
            Layout other = FROM.moved(Bytes.of("other:"), "us/1");
            GroupSteps sourceSteps = new GroupSteps(proposer, "us/0", 0);
            sourceSteps.propose(Step.ADOPT, other);

            var _ = new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle();

            sourceSteps.propose(Step.ADOPT, FROM);
            assertThat(sourceSteps.ownership().next()).isEqualTo(other);
        }
    }

    /** A failover has lost the target's switch and the end of the move, but not the deletion of the old keys. */
    @Test
    void targetKeepsItsCopyIfTheSourceHasDeletedTheKeys() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWithoutMover(cluster);
            InternalProposer proposer = node.router().newProposer();
            GroupSteps targetSteps = adopted(proposer, "us/1");
            targetSteps.propose(Step.EXPECT, FROM);
            adopted(proposer, "us/0").propose(Step.ADOPT, TO);

            assertThatThrownBy(new MoveAttempt(MOVE, proposer, node.metadata().moves())::settle)
                    .hasMessageContaining("has released the keys");

            assertThat(targetSteps.query(FROM).stage()).isEqualTo(KeyOwnership.Stage.ARRIVING);
        }
    }

    /** This state arises when a failover loses the source's step but the target keeps its own. */
    @Test
    void sourceStillServingKeysThatTheTargetOpenedReleasesThemAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWhoseTargetHasOpened(cluster);
            InternalProposer proposer = node.router().newProposer();

            Layout holding = new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle();

            assertThatOnlyTheMovedKeysAreRefused(proposer);
            assertThat(holding.hasSamePlacement(TO)).isTrue();
            assertThat(holding.fences()).extracting(Layout.Fence::group).containsExactly("us/0", "us/1");

            // The target's own layout still lacks that fence.
            Layout again = new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle();
            assertThat(again.fences()).extracting(Layout.Fence::group).containsExactly("us/0", "us/1");
        }
    }

    /** The target's voters were partitioned and failed over. Their mover reaches the source before it learns that. */
    @Test
    void keysReleasedToALaterEpochOfTheTargetAreNotTakenBack() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWithoutMover(cluster);
            InternalProposer proposer = node.router().newProposer();
            long incarnation = adopted(proposer, "us/1").entry().incarnation();
            GroupSteps sourceSteps = adopted(proposer, "us/0");
            sourceSteps.propose(Step.LEAVE, TO.with(new Layout.Fence("us/1", incarnation, 9, 7)));

            assertThatThrownBy(new MoveAttempt(MOVE, proposer, node.metadata().moves())::settle)
                    .hasMessageContaining("failed over");
            assertThatOnlyTheMovedKeysAreRefused(proposer);

            // After a restore the groups have new incarnations, and epochs restart.
            sourceSteps.propose(Step.STAY, FROM);
            sourceSteps.propose(Step.LEAVE, TO.with(new Layout.Fence("us/1", incarnation + 1, 9, 7)));
            assertThat(new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle())
                    .isEqualTo(FROM);
        }
    }

    /** The same stale mover, whose switch was lost with its voters, finds the source in the middle of the next move. */
    @Test
    void keysReleasedInAnotherMoveAreNotTakenBackForALostSwitch() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWithoutMover(cluster);
            InternalProposer proposer = node.router().newProposer();
            GroupSteps sourceSteps = adopted(proposer, "us/0");
            GroupSteps targetSteps = adopted(proposer, "us/1");
            targetSteps.propose(Step.EXPECT, FROM);
            targetSteps.propose(Step.OPEN, TO.with(sourceSteps.entry()));
            Layout other = FROM.moved(Bytes.of("other:"), "us/1");
            sourceSteps.propose(Step.LEAVE, other);

            assertThatThrownBy(new MoveAttempt(MOVE, proposer, node.metadata().moves())::settle)
                    .hasMessageContaining("failed over");

            assertThat(adopted(proposer, "us/0").ownership().next()).isEqualTo(other);
        }
    }

    @Test
    void moverPausedDuringTheNextMoveTakesNoStep() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            Serving node = nodeWhoseTargetHasOpened(cluster);
            InternalProposer proposer = node.router().newProposer();
            GroupSteps sourceSteps = adopted(proposer, "us/0");
            sourceSteps.propose(Step.LEAVE, TO);
            GroupSteps targetSteps = adopted(proposer, "us/1");
            targetSteps.propose(Step.EXPECT, TO);
            targetSteps.propose(Step.OPEN, TO.moved(Bytes.of("more:"), "us/1"));

            var _ = new MoveAttempt(MOVE, proposer, node.metadata().moves()).settle();

            assertThat(adopted(proposer, "us/0").ownership()).isEqualTo(sourceSteps.ownership());
        }
    }

    /** Otherwise it could copy old values over those that clients have written since. */
    @Test
    void moverPausedBeforeItsSweepStopsOnceTheTargetHasOpened() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            InternalProposer proposer = nodeWithoutMover(cluster).router().newProposer();
            GroupSteps paused = adopted(proposer, "us/1");
            paused.propose(Step.EXPECT, FROM);
            paused.propose(Step.ADOPT, FROM);
            GroupSteps next = adopted(proposer, "us/1");
            next.sweep();
            next.propose(Step.EXPECT, FROM);
            next.propose(Step.OPEN, TO);

            assertThatThrownBy(paused::sweep).hasMessageContaining("another mover");
        }
    }

    @Test
    @Tag("long")
    void attemptUndoesItsOwnFenceEvenIfItIsLateButNeverThatOfAnother() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder)) {
            InternalProposer proposer = nodeWithoutMover(cluster).router().newProposer();
            Layout own = TO.with(new Layout.Fence("us/1", 1, 5, 0));
            GroupSteps undoing = new GroupSteps(proposer, "us/0", 0);

            GroupSteps late = adopted(proposer, "us/0");
            undoing.undoLeave(late.ownership(), own);
            assertThatThrownBy(() -> late.propose(Step.LEAVE, own)).hasMessageContaining("not where its mover left it");

            GroupSteps applied = adopted(proposer, "us/0");
            KeyOwnership before = applied.ownership();
            applied.propose(Step.LEAVE, own);
            undoing.undoLeave(before, own);
            assertThat(undoing.ownership().stage()).isEqualTo(KeyOwnership.Stage.SETTLED);

            // After a failover, another attempt can leave at the same revision.
            GroupSteps other = adopted(proposer, "us/0");
            before = other.ownership();
            other.propose(Step.LEAVE, TO.with(new Layout.Fence("us/1", 1, 5, 7)));
            undoing.undoLeave(before, own);
            assertThatOnlyTheMovedKeysAreRefused(proposer);
        }
    }

    private static GroupSteps adopted(InternalProposer proposer, String group) throws InterruptedException {
        GroupSteps steps = new GroupSteps(proposer, group, 0);
        steps.propose(Step.ADOPT, FROM);
        return steps;
    }

    private static Serving nodeWithoutMover(LocalCluster cluster) {
        Serving node = cluster.node("us-1");
        // The node's own mover would clean up, because the metadata has no move.
        node.mover().close();
        return node;
    }

    private static Serving nodeWhoseTargetHasOpened(LocalCluster cluster) throws InterruptedException {
        Serving node = nodeWithoutMover(cluster);
        GroupSteps targetSteps = adopted(node.router().newProposer(), "us/1");
        targetSteps.propose(Step.EXPECT, FROM);
        targetSteps.propose(Step.OPEN, TO);
        return node;
    }

    private static void assertThatOnlyTheMovedKeysAreRefused(InternalProposer proposer) throws Exception {
        assertThat(proposer.run("us/0", 0, Args.of("SET", "moved:k", "v")).reply())
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        refusal -> assertThat(refusal.line()).startsWith("TRYAGAIN"));
        assertThat(proposer.run("us/0", 0, Args.of("SET", "stays", "v")).reply())
                .isEqualTo(Reply.OK);
    }
}
