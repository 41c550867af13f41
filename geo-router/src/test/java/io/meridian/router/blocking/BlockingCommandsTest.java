// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.local.BlockedClients;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocked clients on the leader's node. {@code BlockedClientsIT} covers other nodes. */
final class BlockingCommandsTest extends BlockingFixture {
    @Test
    void availableElementIsPoppedImmediatelyFromTheFirstNonEmptyKey() {
        writer.send("RPUSH second a b");

        writer.send("BRPOP first second 0");

        assertThat(writer.replies.getLast()).isEqualTo(pair("second", "b"));
    }

    @Test
    void onePushWakesOnlyTheFirstClient() {
        List<Client> waiting = List.of(new Client(), new Client(), new Client());
        for (Client client : waiting) {
            client.send("BLPOP q 0");
            time.pass(1);
        }
        assertThat(router.counters().blocked()).isEqualTo(3);
        long before = replica.appliedIndex();

        writer.send("LPUSH q a");
        assertThat(waiting).map(client -> client.replies.size()).containsExactly(1, 0, 0);
        assertThat(replica.appliedIndex()).as("a push and a pop").isEqualTo(before + 2);
        writer.send("RPUSH q b c d");

        assertThat(waiting)
                .map(client -> client.replies.getFirst())
                .containsExactly(pair("q", "a"), pair("q", "b"), pair("q", "c"));
        assertThat(router.counters().blocked()).isZero();
        writer.send("LLEN q");
        assertThat(writer.replies.getLast()).isEqualTo(Reply.ONE);
    }

    @ParameterizedTest
    @CsvSource({
        "BLPOP q 0, RPUSH q a",
        "BRPOP other q 0, LPUSH q a",
        "BLMOVE q to LEFT RIGHT 0, RPUSH q a",
        "BRPOPLPUSH q to 0, RPUSH q a",
        "BLMPOP 0 2 other q LEFT COUNT 5, RPUSH q a b",
        "BLMOVEM q to LEFT RIGHT 0 EXACTLY 2 BULK, RPUSH q a b",
        "BLMOVEM q to LEFT RIGHT 0, RPUSH q a",
        "BZPOPMIN q 0, ZADD q 1 a",
        "BZPOPMAX other q 0, ZADD q 1 a",
        "BZMPOP 0 1 q MAX, ZADD q 1 a",
        "BLPOP q 0, COPY full q",
        "BLPOP q 0, RENAME full q",
        "XREAD BLOCK 0 STREAMS q 0, XADD q * f v",
        "XREAD BLOCK 0 COUNT 1 STREAMS q $, XADD q * f v",
        "XREAD STREAMS q 0, XADD q * f v"
    })
    void eachBlockingCommandIsWokenByAMatchingWrite(String line, String write) {
        writer.send("RPUSH full a");
        Client client = new Client();
        client.send(line);
        boolean waits = !line.startsWith("XREAD STREAMS");
        assertThat(client.replies).hasSize(waits ? 0 : 1);

        writer.send(write);

        assertThat(client.replies).hasSize(1);
        assertThat(client.replies.getFirst()).isNotInstanceOf(Reply.Failure.class);
        assertThat(client.replies.getFirst() instanceof Reply.NilArray).isEqualTo(!waits);
    }

    @Test
    void consumersOfAGroupReceiveNewEntriesInArrivalOrder() {
        writer.send("XGROUP CREATE s g $ MKSTREAM");
        Client first = new Client();
        Client second = new Client();
        first.send("XREADGROUP GROUP g a BLOCK 0 COUNT 1 STREAMS s >");
        time.pass(1);
        second.send("XREADGROUP GROUP g b BLOCK 0 STREAMS s >");

        writer.send("XADD s 1-1 f v");
        assertThat(first.replies).hasSize(1);
        assertThat(second.replies).isEmpty();
        writer.send("DEL s");

        assertThat(second.replies.getFirst()).asString().contains("NOGROUP");
    }

    /** This holds even if the entry shares a block with earlier entries that the group has already read. */
    @Test
    void oneEntryWakesOnlyOneConsumer() {
        writer.send("XGROUP CREATE s g $ MKSTREAM");
        for (int i = 0; i < 5; i++) {
            writer.send("XADD s * f v");
        }
        writer.send("XREADGROUP GROUP g a STREAMS s >");
        for (int i = 0; i < 5; i++) {
            new Client().send("XREADGROUP GROUP g a BLOCK 0 COUNT 1 STREAMS s >");
        }
        long before = replica.appliedIndex();

        writer.send("XADD s * f v");

        assertThat(router.counters().blocked()).isEqualTo(4);
        assertThat(replica.appliedIndex()).as("an entry added, and read").isEqualTo(before + 2);
    }

    /** Otherwise it would see entries from before its command, or miss later ones. */
    @Test
    void xreadWithDollarSeesExactlyTheLaterEntries() {
        writer.send("XADD s 1-1 f old");
        Client client = new Client();
        client.send("XREAD BLOCK 0 STREAMS s $");
        assertThat(client.replies).isEmpty();

        writer.send("XADD s 2-1 f new");

        assertThat(client.replies.getFirst()).asString().contains("2-1").doesNotContain("1-1");
    }

    @Test
    void commandsAfterABlockedCommandWait() {
        Client client = new Client();
        assertThat(client.send("BLPOP q 0")).isTrue();

        assertThat(client.send("SET k v")).isFalse();
        assertThat(client.send("PING")).isFalse();
        writer.send("RPUSH q a");

        assertThat(client.send("PING")).isTrue();
        assertThat(client.replies).containsExactly(pair("q", "a"), Reply.PONG);
    }

    @Test
    void blockingCommandSeesEarlierWritesOfItsClient() {
        Client client = new Client();
        replica.hold();
        client.send("RPUSH q a");
        assertThat(client.send("BLPOP q 0")).as("before the write is answered").isFalse();
        replica.release();
        time.settle();

        client.send("BLPOP q 0");

        assertThat(client.replies).endsWith(pair("q", "a"));
    }

    @Test
    void nothingIsPoppedForADisconnectedClient() {
        Client gone = new Client();
        Client next = new Client();
        gone.send("BLPOP q 0");
        next.send("BLPOP q 0");

        gone.session.close();
        writer.send("RPUSH q a");

        assertThat(gone.replies).isEmpty();
        assertThat(next.replies).containsExactly(pair("q", "a"));
        assertThat(router.counters().blocked()).isZero();
    }

    @Test
    void clientUnblockEndsAWait() {
        Client client = new Client();
        long id = client.session.client().id();
        writer.send("CLIENT UNBLOCK " + id);
        assertThat(writer.replies.getLast()).isEqualTo(Reply.ZERO);

        client.send("BLPOP q 0");
        writer.send("CLIENT UNBLOCK " + id + " ERROR");
        client.send("BLPOP q 0");
        writer.send("CLIENT UNBLOCK " + id);

        assertThat(writer.replies).endsWith(Reply.ONE, Reply.ONE);
        assertThat(client.replies)
                .containsExactly(new Reply.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK"), Reply.NIL_ARRAY);
    }

    @Test
    void wrongKeyTypeRejectsNewClientsButNotBlockedOnes() {
        Client waiting = new Client();
        waiting.send("BLPOP q 0");
        writer.send("SET q string");
        assertThat(waiting.replies).isEmpty();

        Client late = new Client();
        late.send("BLPOP q 0");
        assertThat(late.replies.getFirst()).asString().contains("WRONGTYPE");
        writer.send("DEL q");
        writer.send("RPUSH q a");

        assertThat(waiting.replies).containsExactly(pair("q", "a"));
    }

    @Test
    void nothingBlocksInATransaction() {
        Client client = new Client();
        client.send("MULTI");
        client.send("BLPOP q 0");
        client.send("BLMOVE q to LEFT LEFT 0");
        client.send("EXEC");

        assertThat(client.replies.getLast()).isEqualTo(new Reply.Array(List.of(Reply.NIL_ARRAY, Reply.NIL)));
    }

    /** A new leader knows nothing about the blocked clients. */
    @Test
    void newLeaderLearnsHowLongAClientHasWaited() {
        Client client = new Client();
        client.send("BLPOP q 0");
        time.pass(1_000);

        replica.follow("other");
        time.pass(20);
        assertThat(wakeupRequests).isNotEmpty();
        assertThat(wakeupRequests.getLast().waitedMillis()).isBetween(1_000L, 1_020L);
        assertThat(wakeupRequests.getLast().args().bytesAt(1)).isEqualTo(Bytes.of("q"));
        int before = ended;
        client.session.close();
        time.settle();

        assertThat(ended).isEqualTo(before + 1);
    }

    /** Its retries must not crowd out other requests to the remaining nodes. */
    @Test
    void blockedClientRetriesRarelyWithoutALeader() {
        Client client = new Client();
        client.send("BLPOP q 0");
        replica.lead(false);
        time.pass(60_000);
        assertThat(wakeupRequests).hasSizeLessThan(80);

        replica.lead(true);
        writer.send("RPUSH q a");

        assertThat(client.replies).containsExactly(pair("q", "a"));
    }

    @Test
    void blockedClientGetsTheNoLeaderErrorAtItsTimeout() {
        replica.follow("other");
        replica.staleness(6_000);
        Client client = new Client();
        client.send("BLPOP q 1");
        assertThat(client.replies).isEmpty();

        time.pass(1_000);

        assertThat(client.replies).hasSize(1);
        assertThat(client.replies.toString()).contains("CLUSTERDOWN no leader of group");
    }

    /** The replica reports no changes because it has stopped or its disk is full, so the read goes to the leader. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void blockedReaderIsServedWhileTheLocalReplicaAppliesNothing(boolean hasStopped) {
        if (hasStopped) {
            replica.serve(false);
        } else {
            replica.degrade("takes no entries: too little space is left on its disk");
        }
        replica.follow("other");
        Client client = new Client();
        client.send("XREAD BLOCK 0 STREAMS s 0");
        assertThat(client.replies).isEmpty();
        remoteReply = Reply.Bulk.of("new entries");

        time.pass(1_100);

        assertThat(client.replies).containsExactly(remoteReply);
    }

    /** A replica that is catching up applies many changes that its clients already know. */
    @Test
    void blockedReaderPollsTheLeaderRarelyDespiteManyLocalChanges() {
        replica.hold();
        for (int i = 0; i < 50; i++) {
            new Client().send("XADD s * f v");
        }
        replica.serve(false);
        replica.follow("other");
        Client client = new Client();
        client.send("XREAD BLOCK 0 STREAMS s 99999999999999-0");

        replica.release();
        time.pass(3_500);

        assertThat(remoteReads).isBetween(3, 5);
    }

    @Test
    void clientThatClosesBeforeADistantLeaderAnswersGetsNoReply() {
        replica.follow("other");
        Client client = new Client();
        client.send("BLPOP q 0.3");

        client.session.clientClosed();
        time.pass(2_000);

        assertThat(client.replies).isEmpty();
    }

    /** The leader sends the wake-up, and is lost before the command reaches it. */
    @Test
    void blockedClientKeepsWaitingThroughALongLeaderlessPeriod() {
        Client client = new Client();
        client.send("BLPOP q 0");
        pushAndLoseTheLeader();
        time.pass(5_000);
        assertThat(client.replies).isEmpty();

        replica.lead(true);
        time.pass(2_000);

        assertThat(client.replies).containsExactly(pair("q", "a"));
    }

    @Test
    void blockedReaderKeepsWaitingThroughALongLeaderlessPeriod() {
        writer.send("XADD s 1-1 f v");
        replica.serve(false);
        replica.lead(false);
        Client client = new Client();
        client.send("XREAD BLOCK 0 STREAMS s 0");
        time.pass(5_000);
        assertThat(client.replies).isEmpty();

        replica.serve(true);
        replica.lead(true);
        time.pass(2_000);

        assertThat(client.replies.getFirst()).asString().contains("1-1");
    }

    @Test
    void nothingIsPoppedForAClientThatLeftWhileThereWasNoLeader() {
        Client client = new Client();
        client.send("BLPOP q 0");
        pushAndLoseTheLeader();
        time.pass(100);
        client.session.close();
        time.pass(100);

        replica.lead(true);
        time.pass(2_000);
        writer.send("LLEN q");

        assertThat(writer.replies.getLast()).isEqualTo(Reply.ONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BLPOP KEYS 0",
                "XREAD BLOCK 0 STREAMS KEYS IDS",
                "XREADGROUP GROUP g CONSUMER BLOCK 0 STREAMS s >"
            })
    void memoryOfAllBlockedCommandsIsBounded(String line) {
        writer.send("XGROUP CREATE s g $ MKSTREAM");
        String keys =
                IntStream.range(0, 1_000).mapToObj(i -> "k" + i).collect(Collectors.joining("x".repeat(900) + " "));
        String command = line.replace("KEYS", keys)
                .replace("IDS", "0 ".repeat(1_000).strip())
                .replace("CONSUMER", "c".repeat(1_000_000));
        List<Client> waiting = new ArrayList<>();
        Client last;
        do {
            last = new Client();
            last.send(command);
            waiting.add(last);
        } while (last.replies.isEmpty() && waiting.size() < 100);
        assertThat(last.replies.getFirst()).asString().contains("too many blocked commands");
        assertThat(waiting).hasSizeBetween(4, 20);

        waiting.getFirst().session.close();
        Client next = new Client();
        next.send(command);

        assertThat(next.replies).isEmpty();
    }

    /** The leader's budget is shared by the clients of all nodes. */
    @Test
    void clientThatCannotBeQueuedPopsWhatIsAvailableWhenItPolls() {
        BlockedClients queues = new BlockedClients(time::nanos, SharedBudget.standalone(1_000));
        List<String> outcomes = new ArrayList<>();
        Runnable first = block(queues, "first", outcomes);

        var _ = block(queues, "second", outcomes);
        assertThat(outcomes).containsExactly("second: too many blocked commands");
        writer.send("RPUSH q a b");
        var _ = block(queues, "second", outcomes);
        assertThat(outcomes).endsWith("first: given", "second: given");

        first.run();
        writer.send("DEL q");
        var _ = block(queues, "third", outcomes);
        assertThat(outcomes).hasSize(3);
    }

    /** It releases its wake-up only after it is queued again. */
    @Test
    void clientWhoseWakeupFoundNothingCanQueueAgain() {
        BlockedClients queues = new BlockedClients(time::nanos, SharedBudget.standalone(1_000));
        List<String> outcomes = new ArrayList<>();
        Runnable first = block(queues, "first", outcomes);
        writer.send("RPUSH q a");
        writer.send("DEL q");
        var _ = block(queues, "first", outcomes);
        first.run();
        writer.send("RPUSH q a");

        assertThat(outcomes).containsExactly("first: given", "first: given");
    }

    private Runnable block(BlockedClients queues, String name, List<String> outcomes) {
        Args line = Args.of("BLPOP", "q", "0");
        return queues.block(
                replica,
                new BlockedClients.Request(
                        0,
                        0,
                        router.commands().require(line).parseBlocking(line).orElseThrow(),
                        0,
                        true),
                new BlockedClients.Completion() {
                    @Override
                    public void woken(BlockedClients.Cause cause) {
                        outcomes.add(name + ": given");
                    }

                    @Override
                    public void failed(String reason) {
                        outcomes.add(name + ": " + reason);
                    }
                });
    }

    @Test
    void blockedReaderKeepsWaitingWhileItsKeyIsNotAStream() {
        Client client = new Client();
        client.send("XREAD BLOCK 0 STREAMS s $");
        writer.send("SET s string");
        assertThat(client.replies).isEmpty();
        writer.send("DEL s");
        writer.send("XADD s 1-1 f v");

        assertThat(client.replies.getFirst()).asString().contains("1-1");
    }

    /** No quorum has confirmed the new leader yet, so it serves nothing for a moment. */
    @Test
    void clientRetriesAtALeaderThatWasJustElected() {
        writer.send("RPUSH q a");
        replica.serve(false);
        Client client = new Client();
        client.send("BLPOP q 0");
        assertThat(client.replies).isEmpty();

        replica.serve(true);
        time.pass(100);

        assertThat(client.replies).containsExactly(pair("q", "a"));
    }

    /** The woken client's node hangs or is unreachable, and the next client must not wait for it. */
    @Test
    void unusedWakeupPassesToTheNextClient() {
        BlockedClients queues = new BlockedClients(time::nanos, SharedBudget.standalone(1 << 24));
        List<String> outcomes = new ArrayList<>();
        var _ = block(queues, "hangs", outcomes);
        var _ = block(queues, "next", outcomes);
        writer.send("RPUSH q a");
        assertThat(outcomes).containsExactly("hangs: given");

        time.pass(3_000);
        queues.tick();

        assertThat(outcomes).containsExactly("hangs: given", "next: given");
    }
}
