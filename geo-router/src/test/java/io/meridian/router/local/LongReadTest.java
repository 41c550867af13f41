// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import static io.meridian.engine.command.Family.GENERIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.query.DeferredRead;
import io.meridian.metadata.Consistency;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.token.SessionToken;
import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An expensive query does not delay the other clients of its event loop. */
class LongReadTest {
    private final CountDownLatch othersAnswered = new CountDownLatch(1);
    private final AtomicInteger looked = new AtomicInteger();
    private final SingleNode node = SingleNode.open(commands());
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

    /**
     * Adds test commands. {@code LOOK} is expensive, blocks until another client is answered, and returns its thread.
     * {@code LOOKLATER} does that without the lock. {@code LOOKED} counts the finished LOOKs and the started
     * LOOKLATERs. {@code EXHAUST} runs out of memory. {@code GLANCE} returns its thread, and costs so much that one
     * counts as short and two do not.
     */
    private CommandTable commands() {
        List<Command> rows = new ArrayList<>(AllCommands.TABLE.commands());
        rows.add(GENERIC.read("LOOK", 1, KeySpec.NONE, "1.0.0", _ -> keys -> {
            keys.chargeWork(1_000_000);
            try {
                return awaitOthers();
            } finally {
                looked.incrementAndGet();
            }
        }));
        rows.add(GENERIC.read(
                "LOOKLATER",
                1,
                KeySpec.NONE,
                "1.0.0",
                _ -> keys -> keys.defer((DeferredRead.Frozen) _ -> {
                    looked.incrementAndGet();
                    return awaitOthers();
                })));
        rows.add(GENERIC.read("LOOKED", 1, KeySpec.NONE, "1.0.0", _ -> _ -> new Reply.Int(looked.get())));
        rows.add(GENERIC.read("EXHAUST", 1, KeySpec.NONE, "1.0.0", _ -> keys -> {
            keys.chargeWork(1_000_000);
            throw new OutOfMemoryError("for a test");
        }));
        rows.add(GENERIC.read("GLANCE", 1, KeySpec.NONE, "1.0.0", _ -> keys -> {
            keys.chargeWork(6_000);
            return Reply.Bulk.of(Thread.currentThread().getName());
        }));
        return new CommandTable(rows, AllCommands.TABLE.levels(), AllCommands.TABLE.values(), AllCommands.PARTS);
    }

    private Reply awaitOthers() {
        try {
            return Reply.Bulk.of(othersAnswered.await(10, TimeUnit.SECONDS) + " on "
                    + Thread.currentThread().getName());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterEach
    void close() {
        loop.shutdownNow();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "bounded=500", "linearizable"})
    void othersAreAnsweredMeanwhile(String level) throws Exception {
        RouterSession session = open(level);
        RouterSession other = open(level);

        CompletableFuture<Reply> look = send(session, "LOOK");
        CompletableFuture<Reply> write = send(session, "SET k v");
        assertThat(send(other, "GET k").get(10, TimeUnit.SECONDS)).isEqualTo(Reply.NIL);
        othersAnswered.countDown();

        assertThat(look.get(10, TimeUnit.SECONDS).toString()).contains("true on long-read-");
        assertThat(write).as("taken before the read is answered").isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "bounded=500", "linearizable"})
    void writesPassWhileAReadFinishesOnFrozenValues(String level) throws Exception {
        CompletableFuture<Reply> look = send(open(level), "LOOKLATER");
        Await.until("the rest of the read runs", () -> looked.get() == 1);

        assertThat(send(open(level), "SET k v").get(10, TimeUnit.SECONDS)).isEqualTo(Reply.OK);
        assertThat(look).isNotDone();
        othersAnswered.countDown();

        assertThat(look.get(10, TimeUnit.SECONDS).toString()).contains("true on long-read-");
    }

    @Test
    void oneDatabaseLeavesAThreadForItsNeighbours() throws Exception {
        for (int i = 0; i < 2 * LongReads.THREADS; i++) {
            var _ = send(open("session"), "LOOKLATER");
        }
        Await.until("two reads run", () -> looked.get() >= 2);

        assertThat(node.router().longReads().supply(7, looked::get).get(5, TimeUnit.SECONDS))
                .isEqualTo(LongReads.THREADS - 1);
        othersAnswered.countDown();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "bounded=500", "linearizable"})
    void othersAreAnsweredDuringAnExpensiveTransaction(String level) throws Exception {
        node.router().counters().slowLog().slowerThanMicros(0);
        RouterSession session = open(level);
        RouterSession other = open(level);

        CompletableFuture<Reply> exec = transaction(session, "LOOK");
        assertThat(send(other, "GET k").get(10, TimeUnit.SECONDS)).isEqualTo(Reply.NIL);
        othersAnswered.countDown();

        assertThat(exec.get(10, TimeUnit.SECONDS).toString()).contains("true on long-read-");
        assertThat(node.replica().appliedIndex()).as("it took no entry").isZero();
        assertThat(loggedWords(session)).contains("[EXEC, LOOK]");
        assertThat(session.consistencyControl().lastRead().level()).isEqualTo(level);
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "bounded=500", "linearizable"})
    void shortReadsInOneTransactionAddUpToALongRead(String level) throws Exception {
        RouterSession session = open(level);

        assertThat(transaction(session, "GLANCE").get(10, TimeUnit.SECONDS).toString())
                .doesNotContain("long-read-");
        assertThat(transaction(session, "GLANCE", "GLANCE")
                        .get(10, TimeUnit.SECONDS)
                        .toString())
                .contains("long-read-");
    }

    /** Otherwise it could see the start of an entry whose end the earlier long read sees. */
    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session"})
    void noReadIsAcceptedUntilTheLongReadIsAnswered(String level) throws Exception {
        RouterSession session = open(level);

        CompletableFuture<Reply> look = send(session, "LOOK");
        assertThat(isAccepted(session, "LOOKED")).isFalse();
        othersAnswered.countDown();
        look.get(10, TimeUnit.SECONDS);

        assertThat(isAccepted(session, "LOOKED")).isTrue();
    }

    /** The later reads are accepted before the first one turns out to be expensive. */
    @ParameterizedTest
    @ValueSource(strings = {"session", "linearizable"})
    void readsPendingWithALongReadRunAfterIt(String level) throws Exception {
        RouterSession session = open(level);
        SessionToken next = new SessionToken(List.of(new SessionToken.Seen(
                node.replica().group(),
                EngineReplica.INCARNATION,
                node.replica().appliedIndex() + 1)));
        List<CompletableFuture<Reply>> replies = new ArrayList<>();
        loop.submit(() -> {
                    session.consistencyControl().raise(next);
                    for (String line : List.of("LOOK", "LOOKED", "LOOK", "LOOKED")) {
                        CompletableFuture<Reply> reply = new CompletableFuture<>();
                        assertThat(session.execute(Args.of(line), reply::complete))
                                .isTrue();
                        replies.add(reply);
                    }
                })
                .get();

        if (level.equals("session")) {
            // Write the entry that the reads wait for. Linearizable reads wait for none: the first is already running,
            // and would block the write.
            send(open(level), "SET k v").get(10, TimeUnit.SECONDS);
        }
        assertThat(send(open(level), "DBSIZE").get(10, TimeUnit.SECONDS)).isInstanceOf(Reply.Int.class);
        othersAnswered.countDown();

        assertThat(replies.get(1).get(10, TimeUnit.SECONDS)).isEqualTo(new Reply.Int(1));
        assertThat(replies.get(3).get(10, TimeUnit.SECONDS)).isEqualTo(new Reply.Int(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eventual", "session", "bounded=500", "linearizable"})
    void failingLongReadIsAnsweredImmediately(String level) throws Exception {
        assertThat(send(open(level), "EXHAUST").get(10, TimeUnit.SECONDS))
                .isEqualTo(new Reply.Failure("ERR internal error: OutOfMemoryError"));
    }

    /** Each attempt costs time on the event loop. */
    @Test
    void transactionThatFindsNoThreadIsNotRetriedForever() throws Exception {
        for (int i = 0; i < LongReads.THREADS + LongReads.WAITING_MAX; i++) {
            var _ = send(open("session"), "LOOK");
        }
        assertThat(isAccepted(open("session"), "PING")).isTrue();
        ManualTime time = new ManualTime();
        RouterSession session = node.router().loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());
        AtomicReference<Reply> last = new AtomicReference<>();
        for (String line : List.of("MULTI", "LOOK", "EXEC")) {
            assertThat(session.execute(Args.of(line), last::set)).isTrue();
        }

        time.pass(LongReads.DEADLINE_MILLIS - 1);
        assertThat(last.get()).isEqualTo(Reply.QUEUED);
        time.pass(1);
        assertThat(last.get()).isInstanceOf(Reply.Failure.class);
        othersAnswered.countDown();
    }

    private List<String> loggedWords(RouterSession session) {
        return session.diagnostics().slowCommands().stream()
                .map(slow -> slow.args().toString())
                .toList();
    }

    private boolean isAccepted(RouterSession session, String line) throws Exception {
        return loop.submit(() -> session.execute(Args.of(line.split(" ")), _ -> {}))
                .get();
    }

    private CompletableFuture<Reply> transaction(RouterSession session, String... lines) {
        var _ = send(session, "MULTI");
        for (String line : lines) {
            var _ = send(session, line);
        }
        return send(session, "EXEC");
    }

    private RouterSession open(String level) throws Exception {
        return loop.submit(() -> {
                    RouterSession session = node.router().loopContext(loop).open(Frontend.RESP, new SilentConnection());
                    session.consistencyControl().level(Consistency.parse(level));
                    return session;
                })
                .get();
    }

    /** The future of a command that is not accepted never completes. */
    private CompletableFuture<Reply> send(RouterSession session, String line) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        loop.execute(() -> session.execute(Args.of(line.split(" ")), reply::complete));
        return reply;
    }
}
