// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.token.SessionToken;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a slow reader receives during a graceful shutdown. */
@Timeout(60)
class RespStopTest {
    private static final String VALUE = "v".repeat(100 * 1024);
    private static final String GOT = "$" + VALUE.length() + "\r\n" + VALUE + "\r\n";

    private static RespFixture start(int commandsMax) {
        return new RespFixture(
                SingleNode.locked(), new RespLimits(1 << 20, 1 << 20, 64 << 20, 60_000, commandsMax, 100));
    }

    @Test
    void repliesQueuedForASlowReaderAreSent() throws InterruptedException {
        int count = 100;
        try (RespFixture resp = start(1000);
                RawClient client = resp.login()) {
            client.command("SET", "k", VALUE);
            assertThat(client.readLine()).isEqualTo("+OK");
            resp.node().replica().hold();
            // Reads after a write piggyback on it and are answered together with it, which is more than any socket
            // buffer holds.
            client.send("SET n 0\r\n" + "GET k\r\n".repeat(count) + "INCR n\r\n");
            RespFixture.eventually("taken", () -> resp.calls("INCR") == 1);
            resp.node().replica().release();

            String all = stopAndRead(resp, client);

            assertThat(all.equals("+OK\r\n" + GOT.repeat(count) + ":1\r\n")).isTrue();
        }
    }

    @Test
    void noCommandIsAcceptedThatWouldNotBeAnswered() throws InterruptedException {
        int count = 200;
        try (RespFixture resp = start(20);
                RawClient client = resp.login();
                RawClient other = resp.login()) {
            client.command("SET", "k", VALUE);
            assertThat(client.readLine()).isEqualTo("+OK");
            client.send("GET k\r\nINCR n\r\n".repeat(count));
            long before;
            do {
                before = resp.calls("INCR");
                RespFixture.roundTrips(other, 100);
            } while (resp.calls("INCR") != before);

            String all = stopAndRead(resp, client);

            int answered = 0;
            int end = 0;
            while (all.startsWith(GOT + ":" + (answered + 1) + "\r\n", end)) {
                answered++;
                end += GOT.length() + 3 + String.valueOf(answered).length();
            }
            assertThat(answered).isEqualTo((int) resp.calls("INCR")).isLessThan(count);
            // At most one more read was processed.
            assertThat(all.substring(end)).isIn("", GOT);
        }
    }

    /** The node need not wait for their full timeouts: the current answer is already correct. */
    @Test
    void clientWaitingForOtherNodesIsAnswered() throws InterruptedException {
        String ahead = SingleNode.tokens()
                .write(new SessionToken(List.of(new SessionToken.Seen("us/0", EngineReplica.INCARNATION, 1000))));
        try (RespFixture resp = start(20);
                RawClient waiting = resp.login();
                RawClient syncing = resp.login()) {
            waiting.command("WAIT", "1", "100000000");
            syncing.command("MERIDIAN", "SYNC", ahead, "100000000");
            RespFixture.eventually(
                    "both wait",
                    () -> resp.calls("WAIT 1") == 1 && resp.node().replica().waiting() == 1);

            assertThat(stopAndRead(resp, waiting)).isEqualTo(":0\r\n");
            assertThat(syncing.readToEnd()).isEqualTo("-ERR not fresh yet, and this node is stopping\r\n");
        }
    }

    /** The client continues at another node, and would repeat any command that has no reply. */
    @Test
    void blockedClientIsDisconnectedAfterItsOtherReplies() throws InterruptedException {
        int count = 100;
        try (RespFixture resp = start(20);
                RawClient client = resp.login();
                RawClient other = resp.login()) {
            client.send("HELLO 3\r\nSUBSCRIBE chat\r\nBLPOP q 0\r\n");
            RespFixture.eventually(
                    "it waits", () -> resp.node().router().counters().blocked() == 1);
            for (int i = 0; i < count; i++) {
                other.command("PUBLISH", "chat", VALUE);
                assertThat(other.readLine()).isEqualTo(":1");
            }

            String all = stopAndRead(resp, client);

            // Not split: compiling the value as a regular expression takes quadratic time.
            assertThat(all.length() - all.replace(VALUE, "").length()).isEqualTo(count * VALUE.length());
            assertThat(all.endsWith(VALUE + "\r\n")).isTrue();
        }
    }

    /** A shutdown that failed here would leave the node's files open. */
    @Test
    @Tag("scaled")
    void clientsMayDisconnectDuringShutdown() {
        for (int turn = 0; turn < Suite.scaled(2, 20); turn++) {
            try (RespFixture resp = start(20)) {
                List<RawClient> clients = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    clients.add(resp.connect());
                }
                RespFixture.eventually("connected", () -> resp.server().connections() == clients.size());
                var leaving =
                        CompletableFuture.runAsync(() -> clients.forEach(RawClient::close), Thread::startVirtualThread);

                resp.server().stopReading();
                resp.server().shutdownOutput();

                leaving.orTimeout(20, TimeUnit.SECONDS).join();
            }
        }
    }

    /** The same order as in a node's shutdown. */
    private static String stopAndRead(RespFixture resp, RawClient client) throws InterruptedException {
        resp.server().stopReading();
        assertThat(resp.node().router().sessions().awaitAnswers(10_000)).isTrue();
        // A busy machine may need longer than a node allows to read megabytes of replies.
        var stop = CompletableFuture.runAsync(() -> resp.server().shutdownOutput(20_000), Thread::startVirtualThread);
        String all = client.readToEnd();
        client.close();
        stop.orTimeout(20, TimeUnit.SECONDS).join();
        return all;
    }
}
