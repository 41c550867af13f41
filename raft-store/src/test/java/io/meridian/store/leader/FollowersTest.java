// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.Membership;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.transport.PeerTransport;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which of the voters b and c keep up with the leader a. An election timeout is one second, and a tick a tenth. */
final class FollowersTest {
    private static final PeerId B = PeerTransport.peerId("b");
    private static final PeerId C = PeerTransport.peerId("c");

    private final Set<String> connected = new HashSet<>(List.of("b", "c"));
    private final Set<PeerId> alive = new HashSet<>(List.of(B, C));
    private final Map<PeerId, Long> acknowledged = new HashMap<>(Map.of(B, 0L, C, 0L));
    private final Set<String> remote = new HashSet<>();
    private long lastIndex = 10;
    private boolean isLeading = true;
    private long nowNanos;
    private final Followers followers = new Followers(
            () -> isLeading,
            this::node,
            new RaftConfiguration(new Membership("here/0", List.of("a", "b", "c"), List.of()), "a", remote::contains),
            acknowledged::get,
            connected::contains,
            1_000);

    private Node node() {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (node, method, args) -> switch (method.getName()) {
                    case "listAlivePeers" -> List.copyOf(alive);
                    case "getLastLogIndex" -> lastIndex;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Advances time with one entry per tick; b is always five entries behind. */
    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            acknowledged.put(B, lastIndex - 5);
            followers.tick(nowNanos);
            nowNanos += 100_000_000;
            lastIndex++;
        }
    }

    @Test
    void aStoppedReplicaOnARunningNodeDoesNotKeepUp() {
        pass(20);
        acknowledged.put(C, Long.MAX_VALUE);
        pass(20);
        assertThat(followers.keepsUp("c")).isTrue();

        alive.remove(C);
        pass(40);

        assertThat(followers.keepsUp("b")).isTrue();
        assertThat(followers.keepsUp("c")).isFalse();
    }

    @Test
    void aVoterInAnotherRegionMayLackTheEntriesInFlight() {
        pass(20);
        assertThat(followers.isCaughtUp("b")).isFalse();
        remote.addAll(List.of("b", "c"));
        for (int tick = 0; tick < 20; tick++) {
            pass(1);
            assertThat(followers.isCaughtUp("b")).isTrue();
            assertThat(followers.isCaughtUp("c")).isFalse();
        }
    }

    @Test
    void aReplicaThatAcknowledgesNothingDoesNotKeepUp() {
        pass(20);
        assertThat(followers.keepsUp("c")).as("as far as a new leader knows").isTrue();
        pass(20);
        assertThat(followers.keepsUp("b")).isTrue();
        assertThat(followers.keepsUp("c")).isFalse();

        isLeading = false;
        pass(1);
        assertThat(followers.keepsUp("c")).isTrue();
    }

    /** An entry can be many megabytes, so the number missing says little about how long the group would wait. */
    @Test
    void aCaughtUpVoterLacksOnlyEntriesSinceTheLastTick() {
        followers.tick(0);
        assertThat(followers.isCaughtUp("c")).as("nothing is known of it").isFalse();
        acknowledged.put(C, 10L);
        lastIndex = 1_000;
        followers.tick(1);
        assertThat(followers.isCaughtUp("c")).isTrue();

        acknowledged.put(C, 999L);
        followers.tick(2);
        assertThat(followers.isCaughtUp("c")).isFalse();
        acknowledged.put(C, 1_000L);
        lastIndex = 1_001;
        followers.tick(3);
        assertThat(followers.isCaughtUp("c")).isTrue();

        alive.remove(C);
        followers.tick(4);
        assertThat(followers.isCaughtUp("c")).isFalse();
    }

    @Test
    void aDisconnectedNodeDoesNotKeepUp() {
        connected.remove("c");
        pass(1);
        assertThat(followers.keepsUp("b")).isTrue();
        assertThat(followers.keepsUp("c")).isFalse();
    }
}
