// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.router.Routers;
import io.meridian.router.testing.PushRecordingNode;
import io.meridian.router.testing.PushRecordingNode.Client;
import io.meridian.router.testing.SingleNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Which clients receive which invalidations. {@code TrackingDifferentialTest} compares this with Redis. */
final class TrackedKeysTest {
    private static final Reply ALL = new Reply.Push(List.of(Reply.Bulk.of("invalidate"), Reply.NIL));

    private final PushRecordingNode node = new PushRecordingNode();
    private final Client writer = node.client();

    private static Reply keys(String... names) {
        return new Reply.Array(
                List.of(names).stream().<Reply>map(Reply.Bulk::of).toList());
    }

    private static Reply invalidates(String... names) {
        return new Reply.Push(List.of(Reply.Bulk.of("invalidate"), keys(names)));
    }

    @Test
    void trackedKeyIsInvalidatedOnce() {
        Client client = node.tracking("ON");
        client.send("GET a");
        client.send("MGET b none");
        client.take();

        writer.send("SET a 1");
        writer.send("SET a 2");
        writer.send("SET other 1");
        writer.send("SET none 1");

        assertThat(client.take()).containsExactly(invalidates("a"), invalidates("none"));
        assertThat(client.send("GET a")).isEqualTo(Reply.Bulk.of("2"));
        writer.send("DEL a");
        assertThat(client.seen).endsWith(invalidates("a"));
        client.send("GET a");
        client.send("CLIENT TRACKING OFF");
        writer.send("SET a 3");
        assertThat(client.seen).endsWith(Reply.OK);
    }

    @Test
    void keysReadInATransactionAreTracked() {
        Client client = node.tracking("ON OPTIN");
        client.send("GET a");
        writer.send("SET a 1");
        assertThat(client.seen).endsWith(Reply.NIL);

        client.send("CLIENT CACHING YES");
        client.send("MULTI");
        client.send("GET a");
        client.send("EXEC");
        client.send("GET b");
        writer.send("SET b 1");
        writer.send("SET a 2");

        assertThat(client.seen).endsWith(Reply.NIL, invalidates("a"));
    }

    /** The stream changes once before the awaited entry arrives, when the client has nothing to cache yet. */
    @Test
    void keyOfABlockedReadIsTracked() {
        Client client = node.tracking("ON OPTIN");
        client.send("CLIENT CACHING YES");
        client.begin("XREAD BLOCK 0 STREAMS s 5-0");
        writer.send("XADD s 1-1 f v");
        writer.send("XADD s 6-1 f v");
        assertThat(client.seen.toString()).contains("6-1");
        client.take();

        writer.send("XADD s 7-1 f v");

        assertThat(client.take()).containsExactly(invalidates("s"));
    }

    @Test
    void aTransactionMayReadAnotherNumberedDatabase() {
        Client client = node.tracking("ON");
        client.send("MULTI");
        client.send("SELECT 1");
        client.send("GET a");
        client.send("EXEC");
        writer.send("SET a 1");
        assertThat(client.seen).doesNotContain(invalidates("a"));

        writer.send("SELECT 1");
        writer.send("SET a 1");

        assertThat(client.seen).endsWith(invalidates("a"));
    }

    @Test
    void trackingFollowsTheClientToAnotherDatabase() {
        Client reading = node.tracking("ON");
        Client broadcast = node.tracking("ON BCAST PREFIX a");
        reading.send("GET a");
        reading.take();

        for (Client client : List.of(reading, broadcast)) {
            client.send("AUTH default " + SingleNode.OTHER_TOKEN);
            assertThat(client.take()).containsExactlyInAnyOrder(Reply.OK, ALL);
        }
        writer.send("SET a 1");
        assertThat(reading.take()).isEmpty();
        assertThat(broadcast.take()).isEmpty();

        writer.send("AUTH default " + SingleNode.OTHER_TOKEN);
        writer.send("SET a 1");
        assertThat(reading.take()).isEmpty();
        assertThat(broadcast.take()).containsExactly(invalidates("a"));
    }

    @Test
    void broadcastInvalidatesAllKeysWithThePrefix() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        List<List<String>> prefixes = new ArrayList<>();
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Set<String> disjoint = new TreeSet<>();
            for (int j = 0; j < 3; j++) {
                String drawn = word(random, 3);
                if (disjoint.stream().noneMatch(other -> other.startsWith(drawn) || drawn.startsWith(other))) {
                    disjoint.add(drawn);
                }
            }
            prefixes.add(List.copyOf(disjoint));
            clients.add(node.tracking("ON BCAST PREFIX " + String.join(" PREFIX ", disjoint)));
        }
        int invalidations = 0;

        for (int round = 0; round < 200; round++) {
            TreeSet<String> changed = new TreeSet<>();
            for (int i = 0; i < 3; i++) {
                changed.add(word(random, 5));
            }
            writer.send("MSET " + String.join(" 1 ", changed) + " 1");

            for (int i = 0; i < clients.size(); i++) {
                List<Reply> expected = new ArrayList<>();
                for (String prefix : prefixes.get(i).stream().sorted().toList()) {
                    String[] matching = changed.stream()
                            .filter(key -> key.startsWith(prefix))
                            .toArray(String[]::new);
                    if (matching.length > 0) {
                        expected.add(invalidates(matching));
                    }
                }
                invalidations += expected.size();
                assertThat(clients.get(i).take())
                        .as("seed %d: %s of %s", seed, prefixes.get(i), changed)
                        .isEqualTo(expected);
            }
        }
        assertThat(invalidations).isGreaterThan(1000);
    }

    private static String word(Random random, int longest) {
        StringBuilder word = new StringBuilder();
        for (int i = 1 + random.nextInt(longest); i > 0; i--) {
            word.append((char) ('a' + random.nextInt(3)));
        }
        return word.toString();
    }

    @Test
    void noloopSkipsTheClientsOwnWrites() {
        Client reading = node.tracking("ON NOLOOP");
        Client broadcast = node.tracking("ON BCAST NOLOOP");
        reading.send("GET a");
        reading.take();

        reading.send("SET a 1");
        reading.send("MULTI");
        reading.send("SET a 2");
        reading.send("EXEC");
        assertThat(reading.take()).doesNotContain(invalidates("a"));
        assertThat(broadcast.take()).containsExactly(invalidates("a"), invalidates("a"));
        broadcast.send("SET a 3");
        assertThat(broadcast.take()).containsExactly(Reply.OK);

        // The client caches what it wrote, and other clients may change that.
        assertThat(reading.take()).containsExactly(invalidates("a"));
    }

    /** Everything that is sent in one loop iteration shares a log entry. */
    @Test
    void noloopSkipsOnlyOwnWritesWithinOneEntry() {
        Client one = node.tracking("ON BCAST NOLOOP");
        Client other = one.onSameLoop().tracking("ON BCAST NOLOOP");

        one.begin("SET a 1");
        other.begin("SET b 1");
        one.begin("SET both 1");
        other.begin("SET both 2");
        node.time.settle();

        assertThat(one.take()).contains(invalidates("b", "both"));
        assertThat(other.take()).contains(invalidates("a", "both"));
    }

    @Test
    void redirectSendsInvalidationsToAnotherClient() {
        Client resp2 = node.client();
        Client client = node.tracking("ON REDIRECT " + resp2.session.client().id());
        client.send("GET a");
        writer.send("SET a 1");
        assertThat(resp2.take()).isEmpty();
        resp2.send("SUBSCRIBE __redis__:invalidate");
        resp2.take();

        client.send("GET a");
        writer.send("SET a 1");
        client.send("GET a");
        writer.send("FLUSHALL");

        assertThat(resp2.take())
                .containsExactly(
                        new Reply.Push(
                                List.of(Reply.Bulk.of("message"), Reply.Bulk.of("__redis__:invalidate"), keys("a"))),
                        new Reply.Push(
                                List.of(Reply.Bulk.of("message"), Reply.Bulk.of("__redis__:invalidate"), Reply.NIL)));
    }

    @Test
    void clientIsNotifiedThatItsRedirectTargetIsGone() {
        Client other = node.tracking("OFF");
        long id = other.session.client().id();
        Client client = node.tracking("ON BCAST REDIRECT " + id);
        writer.send("SET a 1");
        assertThat(other.take()).containsExactly(invalidates("a"));
        assertThat(client.send("CLIENT TRACKINGINFO").toString()).doesNotContain("broken_redirect");
        client.take();

        other.session.close();
        writer.send("SET a 2");

        assertThat(client.take())
                .containsExactly(new Reply.Push(List.of(Reply.Bulk.of("tracking-redir-broken"), new Reply.Int(id))));
        assertThat(client.send("CLIENT TRACKINGINFO").toString()).contains("broken_redirect");
        assertThat(client.session.client().describe()).contains(" flags=tRB ", " redir=" + id + " ");
        assertThat(client.send("CLIENT TRACKING ON BCAST")).isEqualTo(Reply.OK);
        assertThat(client.send("CLIENT TRACKINGINFO").toString()).doesNotContain("broken_redirect");
    }

    /** Otherwise the target would learn the names of keys that it may not see. */
    @Test
    void redirectTargetInAnotherDatabaseReceivesNothing() {
        Client other = node.tracking("OFF");
        Client client =
                node.tracking("ON BCAST REDIRECT " + other.session.client().id());
        other.send("AUTH default " + SingleNode.OTHER_TOKEN);
        other.take();

        writer.send("SET a 1");

        assertThat(other.take()).isEmpty();
        assertThat(client.take()).hasSize(1);
    }

    @Test
    void flushAndSwapInvalidateAllKeys() {
        for (String line : List.of("FLUSHALL", "FLUSHDB", "SWAPDB 0 1")) {
            Client reading = node.tracking("ON");
            Client broadcast = node.tracking("ON BCAST PREFIX z");
            writer.send("SET a 1");
            writer.send("SELECT 1");
            writer.send("SET a 1");
            writer.send("SELECT 0");
            broadcast.take();
            reading.send("MGET a b c d");
            reading.take();

            writer.send(line);

            assertThat(reading.take()).as(line).containsExactly(ALL);
            assertThat(broadcast.take()).as(line).containsExactly(ALL);
            writer.send("SET a 1");
            assertThat(reading.take()).as(line).isEmpty();
            reading.session.close();
            broadcast.session.close();
        }
    }

    @Test
    void gapInTheEffectsInvalidatesAllKeys() {
        Client reading = node.tracking("ON");
        Client broadcast = node.tracking("ON BCAST PREFIX z");

        node.replica.reportGap();
        node.time.settle();

        assertThat(reading.take()).containsExactly(ALL);
        assertThat(broadcast.take()).containsExactly(ALL);
        assertThat(broadcast.isKilled).isFalse();
    }

    /** Reads are still answered, locally or by the leader, but this replica would never see their keys change. */
    @Test
    void keysAreInvalidatedImmediatelyWhileTheReplicaAppliesNoEntries() {
        node.replica.degrade("takes no entries: too little space is left on its disk");
        Client client = node.tracking("ON");

        client.send("GET a");

        assertThat(client.take()).contains(invalidates("a"));
    }

    @Test
    void closedSessionLeaksNoTrackingState() {
        ChangeInterests interests = Routers.interests(node.router);
        Client reading = node.tracking("ON NOLOOP");
        Client broadcast = node.tracking("ON BCAST NOLOOP PREFIX a PREFIX b");
        reading.send("MGET a b c");
        assertThat(interests.wantsAny(writer.session.client().databaseId())).isTrue();

        reading.session.close();
        broadcast.send("RESET");

        assertThat(interests.wantsAny(writer.session.client().databaseId())).isFalse();
        assertThat(interests.budget().tryAcquire(0, interests.budget().bytesMax()))
                .isTrue();
    }

    @Test
    void keyIsInvalidatedImmediatelyIfTheBudgetIsExhausted() {
        Client reading = node.tracking("ON");
        Client broadcast = node.tracking("ON BCAST PREFIX a");
        ChangeInterests interests = Routers.interests(node.router);
        long left = interests.budget().bytesMax();
        while (left > 0) {
            left = interests.budget().tryAcquire(0, left) ? left : left / 2;
        }

        reading.send("GET a");
        assertThat(reading.take()).containsExactly(Reply.NIL, invalidates("a"));
        assertThat(broadcast.send("CLIENT TRACKING ON BCAST PREFIX b")).isInstanceOf(Reply.Failure.class);
        writer.send("MSET a 1 b 1");
        assertThat(broadcast.seen).endsWith(invalidates("a"));
    }
}
