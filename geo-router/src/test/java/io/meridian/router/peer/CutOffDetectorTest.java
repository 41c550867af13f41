// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.GroupView;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.ProcessRequest;
import io.meridian.router.testing.ManualTime;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One node of a region of three, on simulated time. */
final class CutOffDetectorTest {
    private static final Reply HEARS_NOTHING = Reply.EMPTY_ARRAY;
    private static final Reply HEARS_LEADER = hears("far");

    private final ManualTime time = new ManualTime();
    // What the other nodes answer. One without a row is unreachable.
    private final Map<String, Reply> answers = new HashMap<>();
    private final AtomicInteger polls = new AtomicInteger();
    private final AtomicInteger disconnections = new AtomicInteger();
    private long silenceMillis;
    private boolean isSilent;
    private boolean arePingsAnswered;

    private final GroupView view = (GroupView) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {GroupView.class}, (_, method, _) -> switch (method.getName()) {
                case "group" -> "us/0";
                case "leader" -> Optional.of("far");
                default -> silenceMillis;
            });

    private final CutOffDetector cutOffDetector =
            new CutOffDetector("a", () -> List.of(view), () -> List.of("b", "c"), time.environment(() -> 1));

    @BeforeEach
    void countDisconnections() {
        cutOffDetector.disconnectWith(disconnections::incrementAndGet);
    }

    private static Reply hears(String leader) {
        return new Reply.Array(List.of(new Reply.Array(List.of(Reply.Bulk.of("us/0"), Reply.Bulk.of(leader)))));
    }

    private CompletableFuture<Reply> poll(String node, NodeRequest request) {
        polls.incrementAndGet();
        return answers.containsKey(node)
                ? CompletableFuture.completedFuture(answers.get(node))
                : new CompletableFuture<>();
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 250) {
            silenceMillis += isSilent ? 250 : 0;
            time.pass(250);
            cutOffDetector.tick(this::poll, (_, _) -> CompletableFuture.completedFuture(arePingsAnswered));
        }
    }

    private void loseLeader(long millis) {
        isSilent = true;
        pass(millis);
    }

    private void hearLeader() {
        isSilent = false;
        silenceMillis = 0;
        pass(250);
    }

    @Test
    void aRegionsNodesGetTimeToReconnectAfterAnOutageOfTheWan() {
        answers.putAll(Map.of("b", HEARS_NOTHING, "c", HEARS_NOTHING));
        loseLeader(20_000);
        answers.put("b", HEARS_LEADER);

        pass(7_000);
        assertThat(cutOffDetector.reason()).isEmpty();
        pass(2_000);
        assertThat(cutOffDetector.reason()).isPresent();
    }

    @Test
    void aLeaderThatAnswersThePollGetsTimeToReachThisNode() {
        answers.putAll(Map.of("b", hears("c"), "c", hears("c")));

        loseLeader(10_000);
        assertThat(disconnections).hasValue(0);

        pass(2_000);
        assertThat(cutOffDetector.reason()).isPresent();
    }

    @Test
    void anOverloadedRegionWhosePollsTimeOutKeepsItsClients() {
        arePingsAnswered = true;

        loseLeader(30_000);

        assertThat(disconnections).hasValue(0);
    }

    @Test
    void aPeerCountsAsCutOffWhileItSaysSo() {
        var _ = cutOffDetector.answer(
                ProcessRequest.newBuilder().setCutOffNode("b").build());

        assertThat(List.of("b", "c")).filteredOn(cutOffDetector::isCutOff).containsExactly("b");
        pass(2_000);
        assertThat(cutOffDetector.isCutOff("b")).isFalse();
    }

    @Test
    void aNodeThatHearsItsLeadersAsksNobody() {
        pass(10_000);

        assertThat(polls).hasValue(0);
        assertThat(cutOffDetector.reason()).isEmpty();
    }

    @Test
    void aNodeThatReachesNobodyDisconnectsClientsEverLessOftenUntilItHearsALeader() {
        loseLeader(2_750);
        assertThat(cutOffDetector.reason()).isEmpty();
        pass(750);
        assertThat(cutOffDetector.reason()).get().asString().contains("reaches only 1 of its region's 3 nodes");

        assertThat(disconnections).hasValue(1);
        pass(10_000);
        assertThat(disconnections).hasValue(3);
        pass(80_000);
        hearLeader();
        pass(60_000);

        assertThat(disconnections).hasValue(6);
        assertThat(cutOffDetector.reason()).isEmpty();
    }

    @Test
    void aNodeIsCutOffIfAnotherHearsTheLeader() {
        answers.putAll(Map.of("b", HEARS_NOTHING, "c", HEARS_LEADER));

        loseLeader(4_000);

        assertThat(cutOffDetector.reason()).get().asString().contains("unlike other nodes");
    }

    @Test
    void aMajorityThatHearsNoLeaderIsNotCutOffAlsoWithAnEarlierRelease() {
        answers.put("b", HEARS_NOTHING);
        loseLeader(10_000);
        answers.put("b", Reply.Int.of(4711));
        pass(10_000);

        assertThat(disconnections).hasValue(0);
    }

    @Test
    void aNodeMayHearOfALongElectionAfterTheOthers() {
        answers.putAll(Map.of("b", HEARS_NOTHING, "c", HEARS_NOTHING));
        loseLeader(10_000);

        answers.put("b", HEARS_LEADER);
        pass(750);
        hearLeader();

        assertThat(disconnections).hasValue(0);
    }

    @Test
    void aNodeThatStartsWithoutALeaderIsCutOffAfterAWhile() {
        silenceMillis = Long.MAX_VALUE;

        pass(16_000);

        assertThat(disconnections).hasPositiveValue();
    }

    @Test
    void aNewGroupIsNotSilentButAFeedThatHasLostItsUpstreamIs() {
        answers.put("b", HEARS_LEADER);
        silenceMillis = Long.MAX_VALUE;
        pass(10_000);
        assertThat(disconnections).hasValue(0);

        hearLeader();
        silenceMillis = Long.MAX_VALUE;
        pass(6_000);

        assertThat(disconnections).hasPositiveValue();
    }
}
