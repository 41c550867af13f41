// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import static io.meridian.router.testing.PushRecordingNode.push;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.router.testing.PushRecordingNode;
import io.meridian.router.testing.PushRecordingNode.Client;
import io.meridian.router.testing.SingleNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pub/sub delivery on one node. {@code PubSubIT} covers delivery across nodes. */
final class PubSubTest {
    private final PushRecordingNode node = new PushRecordingNode();

    @Test
    void messageReachesChannelAndPatternSubscribers() {
        Client direct = node.client();
        Client byPattern = node.client();
        Client both = node.client();
        Client sender = node.client();
        direct.send("SUBSCRIBE news other");
        byPattern.send("PSUBSCRIBE n*s");
        both.send("SUBSCRIBE news");
        both.send("PSUBSCRIBE *");
        both.send("SSUBSCRIBE news");

        assertThat(sender.send("PUBLISH news hello")).isEqualTo(Reply.Int.of(4));
        assertThat(sender.send("PUBLISH nobody hello")).isEqualTo(Reply.ONE);
        assertThat(sender.send("SPUBLISH news shard")).isEqualTo(Reply.ONE);

        assertThat(direct.seen)
                .containsExactly(
                        push("subscribe", "news", 1), push("subscribe", "other", 2), push("message", "news", "hello"));
        assertThat(byPattern.seen)
                .containsExactly(push("psubscribe", "n*s", 1), push("pmessage", "n*s", "news", "hello"));
        assertThat(both.seen)
                .endsWith(
                        push("message", "news", "hello"),
                        push("pmessage", "*", "news", "hello"),
                        push("pmessage", "*", "nobody", "hello"),
                        push("smessage", "news", "shard"));
    }

    @Test
    void manyPatternsAreMatchedInSlicesWithoutLosingOrReorderingMessages() {
        Client many = node.client();
        Client sender = many.onSameLoop();
        many.send("PSUBSCRIBE a* z* *z"
                + IntStream.range(0, 10_000).mapToObj(i -> " m" + i + "*").collect(Collectors.joining()));
        many.send("SUBSCRIBE az");
        var _ = many.take();

        sender.begin("PUBLISH az one");
        sender.begin("PUBLISH z two");
        sender.send("PUBLISH az three");
        node.time.pass(10);

        assertThat(many.take())
                .containsExactly(
                        push("message", "az", "one"),
                        push("pmessage", "*z", "az", "one"),
                        push("pmessage", "a*", "az", "one"),
                        push("pmessage", "*z", "z", "two"),
                        push("pmessage", "z*", "z", "two"),
                        push("message", "az", "three"),
                        push("pmessage", "*z", "az", "three"),
                        push("pmessage", "a*", "az", "three"));
    }

    @Test
    void unsubscribedClientReceivesNothingMore() {
        Client client = node.client();
        Client sender = node.client();
        client.send("SUBSCRIBE a b c");
        client.send("PSUBSCRIBE p*");

        assertThat(client.send("UNSUBSCRIBE b")).isEqualTo(push("unsubscribe", "b", 3));
        client.send("UNSUBSCRIBE");
        assertThat(client.seen).endsWith(push("unsubscribe", "a", 2), push("unsubscribe", "c", 1));
        assertThat(sender.send("PUBLISH a x")).isEqualTo(Reply.ZERO);
        assertThat(sender.send("PUBSUB NUMPAT")).isEqualTo(Reply.ONE);
        client.session.close();

        assertThat(sender.send("PUBSUB NUMPAT")).isEqualTo(Reply.ZERO);
        assertThat(sender.send("PUBLISH p x")).isEqualTo(Reply.ZERO);
    }

    @Test
    void oneRejectedPatternRejectsTheWholeCommand() {
        Client client = node.client();

        client.send("PSUBSCRIBE good more good *" + "a".repeat(300) + "*");

        assertThat(client.take()).singleElement().isInstanceOf(Reply.Failure.class);
        assertThat(client.send("PUBSUB NUMPAT")).isEqualTo(Reply.ZERO);
        assertThat(client.send("PSUBSCRIBE good good more")).isEqualTo(push("psubscribe", "more", 2));
        assertThat(node.client().send("PUBLISH good x")).isEqualTo(Reply.ONE);
    }

    @Test
    void resp2SubscriberMayRunOnlyAFewCommands() {
        Client client = node.client();
        client.send("SUBSCRIBE c");

        assertThat(client.send("GET k"))
                .asString()
                .contains("ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET");
        assertThat(client.send("PING")).isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("pong"), Reply.Bulk.of(""))));
        client.session.client().protocol(3);
        assertThat(client.send("GET k")).isEqualTo(Reply.NIL);
        client.session.client().protocol(2);
        client.send("UNSUBSCRIBE");

        assertThat(client.send("GET k")).isEqualTo(Reply.NIL);
    }

    /** A subscriber would receive nothing, possibly for hours. */
    @Test
    void subscribingFailsWhileTheReplicaAppliesNoEntries() {
        node.replica.degrade("takes no entries: too little space is left on its disk");
        Client client = node.client();
        String refusal =
                "ERR replication has stopped: this node takes no entries: too little space is left on its disk";

        assertThat(client.send("SUBSCRIBE c")).isEqualTo(new Reply.Failure(refusal));
        assertThat(client.send("CLIENT TRACKING ON BCAST")).isInstanceOf(Reply.Failure.class);
        assertThat(client.send("GET k")).isEqualTo(Reply.NIL);
    }

    @Test
    void messagesDoNotCrossDatabases() {
        Client main = node.client();
        Client other = node.client();
        other.send("AUTH default " + SingleNode.OTHER_TOKEN);
        main.send("SUBSCRIBE c");
        other.send("SUBSCRIBE c");
        Client sender = node.client();

        assertThat(sender.send("PUBLISH c hello")).isEqualTo(Reply.ONE);

        assertThat(main.seen).endsWith(push("message", "c", "hello"));
        assertThat(other.seen).endsWith(push("subscribe", "c", 1));
        assertThat(sender.send("PUBSUB CHANNELS")).isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("c"))));
        assertThat(sender.send("PUBSUB NUMSUB c d"))
                .isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("c"), Reply.ONE, Reply.Bulk.of("d"), Reply.ZERO)));
    }

    @Test
    void changingTheDatabaseEndsAllSubscriptions() {
        Client client = node.client();
        client.session.client().protocol(3);
        client.send("SUBSCRIBE c");
        client.send("PSUBSCRIBE *");
        client.send("AUTH default " + SingleNode.OTHER_TOKEN);
        int seen = client.seen.size();

        assertThat(node.client().send("PUBLISH c hello")).isEqualTo(Reply.ZERO);

        assertThat(client.seen).hasSize(seen);
    }

    @Test
    void keyspaceNotificationsReachOnlyExplicitSubscribers() {
        Client all = node.client();
        Client expiries = node.client();
        Client others = node.client();
        all.send("PSUBSCRIBE __keyspace@*__:*");
        expiries.send("SUBSCRIBE __keyevent@0__:expire");
        others.send("PSUBSCRIBE *");

        node.client().send("SET k v EX 10");

        assertThat(all.seen)
                .endsWith(
                        push("pmessage", "__keyspace@*__:*", "__keyspace@0__:k", "set"),
                        push("pmessage", "__keyspace@*__:*", "__keyspace@0__:k", "expire"));
        assertThat(expiries.seen).endsWith(push("message", "__keyevent@0__:expire", "k"));
        assertThat(others.seen).hasSize(1);
    }

    @Test
    void transactionDeliversItsMessagesTogether() {
        Client client = node.client();
        client.send("SUBSCRIBE c");
        Client sender = node.client();
        sender.send("MULTI");
        sender.send("PUBLISH c 1");
        sender.send("SET k v");
        sender.send("PUBLISH c 2");
        sender.send("EXEC");

        assertThat(client.seen).endsWith(push("message", "c", "1"), push("message", "c", "2"));
    }
}
