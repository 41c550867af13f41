// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Session.ReplyMode;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.testing.Seeds;
import io.meridian.router.testing.SimulatedRegion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sessions on three nodes write to a group while its leader changes and streams break. Every write is applied at most
 * once, in the order of its connection, and consistently with its reply.
 *
 * <p>See {@link Seeds}.
 */
@Tag("scaled")
class ProposalBufferSimulationTest {
    private static final int RUNS = Integer.getInteger("simulation.runs", Seeds.scaled(40, 300));
    private static final long MILLI = 1_000_000;

    private int acknowledged;
    private int unknown;
    private int misconf;
    private int withoutLeader;
    private int piggybacked;
    private int late;
    private int changes;
    private int lost;
    private int repeated;

    @Test
    void everyWriteIsAppliedInOrderAndAsItsReplySays() {
        long first = Seeds.play(RUNS, seed -> new Run(seed).play());
        System.out.printf(
                "seeds from %d: %d acknowledged, %d unknown, %d MISCONF, %d CLUSTERDOWN, %d reads rode, %d late,"
                        + " %d leaders deposed, %d answers lost, %d twice%n",
                first, acknowledged, unknown, misconf, withoutLeader, piggybacked, late, changes, lost, repeated);
        if (Seeds.areMany()) {
            // Guards against runs that tested nothing.
            assertThat(List.of(
                            acknowledged, unknown, misconf, withoutLeader, piggybacked, late, changes, lost, repeated))
                    .allSatisfy(count -> assertThat(count).isGreaterThan(RUNS / 20));
        }
    }

    @Test
    void sameSeedReplaysTheSameRun() {
        long first = new Random().nextLong();
        for (long seed = first; seed < first + Seeds.scaled(4, 20); seed++) {
            Run once = new Run(seed);
            once.play();
            Run again = new Run(seed);
            again.play();

            // Every event of a run draws from this generator.
            assertThat(again.random.nextLong()).as("seed %d", seed).isEqualTo(once.random.nextLong());
        }
    }

    private final class Run {
        private final Random random;
        private final SimulatedRegion region;
        private final List<Client> clients = new ArrayList<>();

        Run(long seed) {
            random = new Random(seed);
            region = new SimulatedRegion(random);
            for (Router router : region.routers) {
                for (int loopContexts = 1 + random.nextInt(2); loopContexts > 0; loopContexts--) {
                    LoopContext loopContext = router.loopContext(region.time.loop());
                    for (int sessions = 1 + random.nextInt(3); sessions > 0; sessions--) {
                        clients.add(new Client("list-" + clients.size(), loopContext));
                    }
                }
            }
        }

        void play() {
            long end = 300L + random.nextInt(1000);
            clients.forEach(client -> scheduleCommands(client, end));
            region.injectFaults();
            region.time.pass(end);
            region.heal();
            region.time.pass(4 * SimulatedRegion.TIMEOUT_MILLIS);
            clients.forEach(Client::check);
            changes += region.group.changes;
            lost += region.network.lost;
            repeated += region.network.repeated;
        }

        private void scheduleCommands(Client client, long end) {
            region.time.after(random.nextInt(60) * MILLI, () -> {
                client.pipeline(1 + random.nextInt(5));
                if (region.time.nanos() < end * MILLI) {
                    scheduleCommands(client, end);
                }
            });
        }

        /** A connection that appends 1, 2, 3 and so on to its own list, and reads the last element in between. */
        private final class Client implements Connection {
            private final String key;
            private final LoopContext loopContext;
            private final RouterSession session;
            private final ArrayDeque<Integer> unsent = new ArrayDeque<>();
            private final Map<Integer, Reply> outcomes = new HashMap<>();
            private int numbers;
            private int lastSent;
            private int unanswered;

            Client(String key, LoopContext loopContext) {
                this.key = key;
                this.loopContext = loopContext;
                this.session = loopContext.open(Frontend.RESP, this);
            }

            /** Queues commands. A positive number is appended, and 0 is a read. */
            void pipeline(int commands) {
                for (int i = 0; i < commands; i++) {
                    unsent.add(random.nextInt(3) == 0 ? 0 : ++numbers);
                }
                loopContext.run(this::send);
            }

            private void send() {
                while (!unsent.isEmpty()) {
                    int number = unsent.getFirst();
                    if (!(number == 0 ? sendRead() : sendWrite(number))) {
                        return;
                    }
                    unsent.removeFirst();
                }
            }

            private boolean sendWrite(int number) {
                boolean taken = session.execute(Args.of("RPUSH", key, String.valueOf(number)), reply -> {
                    unanswered--;
                    assertThat(outcomes.put(number, reply))
                            .as("replies to " + number)
                            .isNull();
                });
                if (taken) {
                    unanswered++;
                    lastSent = number;
                }
                return taken;
            }

            private boolean sendRead() {
                int before = lastSent;
                boolean taken = session.execute(Args.of("LINDEX", key, "-1"), reply -> {
                    unanswered--;
                    late += reply.equals(RouterErrors.READ_ABORTED) ? 1 : 0;
                    if (reply instanceof Reply.Bulk bulk) {
                        int last = Integer.parseInt(bulk.bytes().toString());
                        assertThat(last).as("read before its next write").isLessThanOrEqualTo(before);
                        if (outcomes.get(before) instanceof Reply.Int) {
                            piggybacked++;
                            assertThat(last).as("read behind its own write").isEqualTo(before);
                        }
                    }
                });
                if (taken) {
                    unanswered++;
                }
                return taken;
            }

            void check() {
                assertThat(unsent).as("commands that were never taken").isEmpty();
                assertThat(unanswered).as("commands that were never answered").isZero();
                List<Integer> applied = applied();
                assertThat(applied).as("order of " + key).isSorted().doesNotHaveDuplicates();
                for (int number = 1; number <= numbers; number++) {
                    if (outcomes.get(number) instanceof Reply.Failure failure) {
                        checkFailed(number, failure.line(), applied);
                    } else {
                        assertThat(outcomes.get(number)).as("acknowledged").isInstanceOf(Reply.Int.class);
                        acknowledged++;
                        assertThat(applied).as("acknowledged").contains(number);
                    }
                }
            }

            private void checkFailed(int number, String line, List<Integer> applied) {
                String code = line.substring(0, line.indexOf(' '));
                switch (code) {
                    case "UNKNOWN" -> unknown++;
                    case "MISCONF" -> misconf++;
                    case "CLUSTERDOWN" -> withoutLeader++;
                    default -> throw new AssertionError("no fate of a write: " + line);
                }
                if (!code.equals("UNKNOWN")) {
                    assertThat(applied).as(line).doesNotContain(number);
                }
            }

            private List<Integer> applied() {
                Args args = Args.of("LRANGE", key, "0", "-1");
                var read = (io.meridian.engine.command.Command.Read)
                        io.meridian.engine.family.AllCommands.TABLE.require(args);
                Reply reply = region.group.read(0, 0, read.parser().parse(args));
                return ((Reply.Array) reply)
                        .items().stream()
                                .map(item -> Integer.valueOf(
                                        ((Reply.Bulk) item).bytes().toString()))
                                .toList();
            }

            @Override
            public String remoteAddress() {
                return key;
            }

            @Override
            public String localAddress() {
                return key;
            }

            @Override
            public void closeAfterReply() {}

            @Override
            public void kill() {}

            @Override
            public void replies(ReplyMode mode) {}

            @Override
            public void push(Reply message) {}

            @Override
            public void resume() {
                send();
            }
        }
    }
}
