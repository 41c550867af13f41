// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Outcome.State;
import io.meridian.proto.Diagnostics;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UpgradeStatusTest {
    private final DiagnosticsFixture cluster = new DiagnosticsFixture();

    @Test
    void beforeAnUpgradeItSaysHowToKeepARollbackPossible() {
        assertThat(outcome().text()).isEqualTo("""
            NODE  VERSION  KNOWS  ALLOWS  MAY-RESTART  WHY-NOT
            us-1  1.0      1      1       true         -
            us-2  1.0      1      1       true         -
            us-3  1.0      1      1       true         -
            eu-1  1.0      1      1       false        group eu/0 has fewer than three voters, and would accept no writes meanwhile
            at feature level 1: us/0, eu/0
            nodes can be rolled back to version 1.0, but no further
            to keep this rollback possible through the next upgrade, set raft.level-max to 1 on a node first
            """);
    }

    @Test
    void aVoterThatFetchesSegmentsHoldsBackTheRestartOfTheOthers() {
        cluster.replica("us-2", replica -> replica.setMissingSegments(3));
        assertThat(outcome().text())
                .containsPattern("us-1 .* false +group us/0 needs it while these voters fetch missing segments: us-2")
                .containsPattern("us-2 .* true");

        cluster.replica("us-2", replica -> replica.setUnavailableSegments(3));
        assertThat(outcome().text()).containsPattern("us-1 .* true");
    }

    @Test
    void halfwayItNamesTheNodesWhoseUpgradeEndsTheRollback() {
        cluster.node("us-1", UpgradeStatusTest::upgrade).node("us-2", UpgradeStatusTest::upgrade);

        assertThat(outcome().message())
                .contains("rolled back to version 1.0", "becomes impossible once these are upgraded: eu-1, us-3;");
    }

    @Test
    void oneNodeKeepsTheRollbackPossibleForAll() {
        cluster.all(UpgradeStatusTest::upgrade).node("us-2", node -> node.setLevelAllowed(1));

        assertThat(outcome().message())
                .contains("rolled back to version 1.0")
                .endsWith("while raft.level-max is set on us-2");
    }

    @Test
    void oneReplicaAtTheNewFeatureLevelEndsTheRollback() {
        cluster.all(UpgradeStatusTest::upgrade)
                .replica("us-3", replica -> replica.setLevel(2).setLevelVersion("2.0"));

        assertThat(outcome().message())
                .contains("at feature level 1: eu/0\nat feature level 2: us/0", "rolled back to version 2.0");
        assertThat(outcome("groups", "").json())
                .contains("{\"group\":\"us/0\",\"level\":2,\"earliest-version\":\"2.0\"}");
    }

    @Test
    void whileAVoterIsDownOnlyThatOneMayBeRestarted() {
        cluster.unresponsive("us-3");

        assertThat(outcome().state()).isEqualTo(State.INCOMPLETE);
        assertThat(mayRestart("us-3")).isEqualTo(State.DONE);
        assertThat(mayRestart("us-2")).isEqualTo(State.FAILED);
        assertThat(outcome("may-restart", "us-1").message())
                .endsWith("group us/0 needs it while these voters are unhealthy: us-3");
        assertThat(mayRestart("us-9")).isEqualTo(State.REFUSED);
    }

    @Test
    void noVoterMayBeRestartedDuringAMembershipChange() {
        cluster.changing();

        assertThat(mayRestart("us-2")).isEqualTo(State.FAILED);
        assertThat(Diagnosis.findings(cluster.diagnostics()))
                .extracting(Finding::check)
                .contains("members-changing");
    }

    @Test
    void aVoterThatIsBackCountsOnceItHasCaughtUp() {
        cluster.replica("us-3", replica -> replica.setServes(false));
        assertThat(mayRestart("us-2")).isEqualTo(State.FAILED);

        cluster.replica("us-3", replica -> replica.setServes(true));
        assertThat(mayRestart("us-2")).isEqualTo(State.DONE);
    }

    @Test
    void aLearnerThatIsDownBlocksNoRestart() {
        cluster.unresponsive("eu-1");

        assertThat(mayRestart("us-2")).isEqualTo(State.DONE);
    }

    @Test
    void whileARegionIsLostItsLearnersMayBeRestarted() {
        cluster.unresponsive("eu-1").all(node -> node.getReplicasBuilder(1).setStalenessMillis(60_000));

        assertThat(mayRestart("us-2")).isEqualTo(State.DONE);
    }

    @Test
    void aNodeWithAStoppedReplicaMayBeRestartedButAnUnresponsiveOneMayNot() {
        cluster.unresponsive("us-3").replica("us-2", replica -> replica.setProblem("broken"));

        assertThat(mayRestart("us-2")).isEqualTo(State.DONE);
        assertThat(mayRestart("us-3")).isEqualTo(State.FAILED);
    }

    private static void upgrade(Diagnostics.Builder node) {
        node.setVersion("2.0").setLevelKnown(2).setLevelAllowed(2);
    }

    private State mayRestart(String node) {
        return outcome("may-restart", node).state();
    }

    private Outcome outcome() {
        return outcome("other", "");
    }

    private Outcome outcome(String parameter, String value) {
        return new UpgradeStatus(cluster.diagnostics())
                .outcome(new Operation.Request(Map.of(parameter, List.of(value))));
    }
}
