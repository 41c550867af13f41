// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.Visibility;
import io.meridian.metadata.Consistency;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The router's side of the levels that need a read index, with rounds that the test answers. */
class RegionLevelTest extends RemoteLeaderFixture {
    private final List<Consumer<Visibility.@Nullable ReadIndex>> rounds = new ArrayList<>();
    private final List<Consumer<Boolean>> confirmations = new ArrayList<>();

    @BeforeEach
    void followAtTheLevelRegion() {
        apply(3);
        replica.follow("home");
        replica.visibility(new Visibility() {
            @Override
            public boolean findsReadIndexes() {
                return true;
            }

            @Override
            public void readIndex(boolean isLinearizable, Consumer<@Nullable ReadIndex> completion) {
                rounds.add(completion);
            }

            @Override
            public boolean hasAllRegionWrites() {
                return false;
            }

            @Override
            public boolean hasQuorum(String region) {
                return true;
            }

            @Override
            public void whenVisibleIn(String region, long index, Consumer<Boolean> completion) {
                confirmations.add(completion);
            }
        });
        session.consistencyControl().level(Consistency.REGION);
        acceptsWrites = true;
    }

    /** Offers a read that must wait, and answers the round that it starts. */
    private void fetchIndex(long index, String holder) {
        assertThat(send("GET k")).isFalse();
        time.settle();
        rounds.getLast().accept(new Visibility.ReadIndex(EngineReplica.INCARNATION, index, holder));
        time.settle();
    }

    private void applyNext() {
        replica.lead(true);
        apply((int) replica.appliedIndex() + 1);
        replica.follow("home");
    }

    @Test
    void aPipelineSharesOneRoundAndLaterInputNeedsAnother() {
        fetchIndex(3, "");
        assertThat(send("GET k")).isTrue();
        assertThat(send("GET k")).isTrue();
        assertThat(replies).containsExactly("3", "3");
        assertThat(rounds).hasSize(1);

        session.inputArrived();
        fetchIndex(3, "");
        assertThat(rounds).hasSize(2);
        assertThat(leaderReads).isEmpty();
    }

    @Test
    void aReadsLatencyIncludesItsWaitForTheIndex() {
        assertThat(send("GET k")).isFalse();
        time.pass(30);
        rounds.getFirst().accept(new Visibility.ReadIndex(EngineReplica.INCARNATION, 3, ""));
        time.settle();
        assertThat(send("GET k")).isTrue();

        int database = session.chargedDatabase();
        assertThat(router.nodeTraffic().drain(database).at(ActivityCounts.READ_NANOS))
                .isEqualTo(30_000_000);
    }

    @Test
    void aRoundThatBeganBeforeTheInputArrivedDoesNotCoverIt() {
        assertThat(send("GET k")).isFalse();
        time.settle();
        session.inputArrived();
        rounds.getFirst().accept(new Visibility.ReadIndex(EngineReplica.INCARNATION, 3, ""));
        time.settle();

        assertThat(send("GET k")).isFalse();
    }

    @Test
    void aReadWaitsUntilItsIndexIsApplied() {
        fetchIndex(4, "");
        assertThat(send("GET k")).isFalse();

        applyNext();

        assertThat(send("GET k")).isTrue();
        assertThat(replies).containsExactly("4");
    }

    @Test
    void aReplicaThatStaysBehindAsksTheHolderBeforeTheLeader() {
        fetchIndex(4, "neighbour");
        replica.timeOutWaits(LOCAL_WAIT_MILLIS);
        time.settle();
        assertThat(send("GET k")).isTrue();
        time.pass(LOCAL_WAIT_MILLIS);
        leaderReads.getFirst().completion().failed("it has stopped");
        time.settle();

        assertThat(leaderReads).extracting(LeaderRead::node).containsExactly("neighbour", "home");
        assertThat(leaderReads).allMatch(asked -> asked.read().minIndex() == 4);
        assertThat(replies).isEmpty();
    }

    @Test
    void withoutAnIndexTheLeaderAnswersLinearizably() {
        assertThat(send("GET k")).isFalse();
        time.pass(1_000);
        assertThat(send("GET k")).isTrue();

        assertThat(replies).isEmpty();
        assertThat(leaderReads).singleElement().matches(asked -> asked.read().linearizable());
    }

    /** The replica's clock may be ahead of the leader's, which could still extend the key. */
    @Test
    void aLinearizableReadTrustsOnlyEntriesWithAnExpiry() {
        replica.lead(true);
        write(4, "SET", "k", "v", "PX", "3600000");
        time.settle();
        replica.follow("home");
        replica.clockAhead(3_700_000);
        session.consistencyControl().level(Consistency.LINEARIZABLE);

        fetchIndex(4, "");
        assertThat(send("GET k")).isTrue();

        assertThat(replies).isEmpty();
        assertThat(leaderReads).singleElement().matches(asked -> asked.read().linearizable());
    }

    private void writeAt(long index, boolean needsQuorum) {
        assertThat(send("SET k v")).isTrue();
        time.settle();
        if (needsQuorum) {
            written.getLast().needsQuorum();
        }
        written.getLast().applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, index, false);
        time.settle();
    }

    @Test
    void aWriteWaitsForTheLocalReplicaOnlyIfACacheDependsOnIt() {
        writeAt(4, false);
        assertThat(replies).hasSize(1);

        send("HELLO 3");
        send("CLIENT TRACKING ON");
        replies.clear();
        writeAt(4, false);
        assertThat(replies).isEmpty();
        applyNext();
        assertThat(replies).hasSize(1);
    }

    @Test
    void aWriteWaitsForItsRegionsQuorum() {
        writeAt(3, true);
        assertThat(replies).isEmpty();

        confirmations.getFirst().accept(true);
        time.settle();

        assertThat(replies).containsExactly(Reply.OK.toString());
        assertThat(appliedRequests).as("nothing was sent to the leader").isEmpty();
    }

    @Test
    void anUnconfirmedWriteIsUnknownAndTheNodeIsNotReadyUntilItIsVisible() {
        writeAt(3, true);
        // Another node would confirm it.
        replica.follow("here");
        time.pass(2 * TIMEOUT_MILLIS);

        assertThat(replies).singleElement().asString().startsWith("UNKNOWN ").contains("too few replicas");
        assertThat(router.missingQuorum()).isPresent();

        time.pass(TIMEOUT_MILLIS);
        confirmations.getLast().accept(true);
        time.settle();
        assertThat(router.missingQuorum()).isEmpty();
        assertThat(replies).hasSize(1);
    }
}
