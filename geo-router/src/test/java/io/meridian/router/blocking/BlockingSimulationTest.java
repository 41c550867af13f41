// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.Seeds;
import io.meridian.router.testing.SilentConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients block on keys that others fill, empty and replace, while entries are delayed. No element is lost or delivered
 * twice, no client stays blocked on a non-empty key, and a blocked client gets no error from others' writes to its key.
 *
 * <p>See {@link Seeds}.
 */
@Tag("scaled")
class BlockingSimulationTest {
    private static final int RUNS = Seeds.scaled(20, 500);
    private static final int STEPS = 300;
    private static final int KEYS = 3;

    private int served;
    private int refused;
    private int replaced;

    @Test
    void blockedClientsBehaveAsInRedis() {
        long first = Seeds.play(RUNS, seed -> new Run(seed).play());
        System.out.printf("seeds from %d: %d served, %d refused, %d replaced%n", first, served, refused, replaced);
        if (Seeds.areMany()) {
            // Guards against runs that tested nothing.
            assertThat(List.of(served, refused, replaced))
                    .allSatisfy(count -> assertThat(count).isGreaterThan(RUNS));
        }
    }

    private final class Run {
        private final Random random;
        // Whether keys are also deleted and replaced, which discards their elements.
        private final boolean isDestructive;
        private final ManualTime time = new ManualTime();
        private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
        private final Router router = Routers.alone(replica, time, 60_000);
        private final List<LoopContext> loopContexts =
                List.of(router.loopContext(time.loop()), router.loopContext(time.loop()));
        private final List<Client> writers =
                IntStream.range(0, 3).mapToObj(Client::new).toList();
        private final List<Client> waiting =
                IntStream.range(0, 6).mapToObj(Client::new).toList();
        private final Set<String> popped = new HashSet<>();
        private int pushed;
        private boolean isHeld;

        Run(long seed) {
            random = new Random(seed);
            isDestructive = seed % 2 == 0;
        }

        void play() {
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> pick(writers).sendIfFree(this::write);
                    case 4, 5, 6 -> pick(waiting).sendIfFree(this::pop);
                    case 7 -> time.settle();
                    case 8 -> time.pass(random.nextInt(300));
                    default -> hold(!isHeld);
                }
                if (!isHeld && random.nextInt(4) == 0) {
                    time.settle();
                    waiting.forEach(client -> client.hasWaited = client.isPending());
                }
            }
            hold(false);
            time.pass(10_000);
            check();
        }

        private void check() {
            long index = replica.appliedIndex();
            time.pass(10_000);
            assertThat(replica.appliedIndex()).as("nobody writes any more").isEqualTo(index);
            assertThat(writers).noneMatch(Client::isPending);
            Client looking = new Client(0);
            int left = 0;
            for (int key = 0; key < KEYS; key++) {
                String name = "k" + key;
                if (looking.ask("TYPE " + name).toString().contains("list")) {
                    assertThat(waiting)
                            .as("beside an element of " + name)
                            .noneMatch(client -> client.isPending() && client.line.contains(name));
                    left += ((Reply.Array) looking.ask("LRANGE " + name + " 0 -1"))
                            .items()
                            .size();
                }
            }
            if (!isDestructive) {
                assertThat(popped.size() + left).as("popped or there").isEqualTo(pushed);
            }
        }

        private void hold(boolean isOn) {
            isHeld = isOn;
            if (isOn) {
                replica.hold();
            } else {
                replica.release();
            }
        }

        private <T> T pick(List<T> of) {
            return of.get(random.nextInt(of.size()));
        }

        private String key() {
            return "k" + random.nextInt(KEYS);
        }

        private String pop() {
            String timeout = random.nextInt(3) == 0 ? " 0.2" : " 0";
            return (random.nextBoolean() ? "BLPOP " : "BRPOP ") + key() + " " + key() + timeout;
        }

        private String write() {
            return switch (random.nextInt(isDestructive ? 10 : 6)) {
                case 0, 1, 2, 3 -> "RPUSH " + key() + " " + pushed++;
                case 4 -> "LPOP " + key();
                case 5 -> "EXPIRE " + key() + " 1000";
                case 6, 7 -> "DEL " + key();
                case 8 -> "SET " + key() + " string";
                default -> "RENAME " + key() + " " + key();
            };
        }

        private final class Client {
            private final RouterSession session;
            private final List<Reply> replies = new ArrayList<>();
            private String line = "";
            private int sent;
            // Whether the command has blocked, whatever its keys are now.
            private boolean hasWaited;

            Client(int number) {
                session = loopContexts.get(number % loopContexts.size()).open(Frontend.RESP, new SilentConnection());
            }

            boolean isPending() {
                return replies.size() < sent;
            }

            void sendIfFree(Supplier<String> next) {
                if (!isPending()) {
                    send(next.get());
                }
            }

            void send(String next) {
                line = next;
                hasWaited = false;
                sent++;
                assertThat(session.execute(Args.of(next.split(" ")), this::answered))
                        .isTrue();
            }

            Reply ask(String next) {
                send(next);
                time.settle();
                return replies.getLast();
            }

            private void answered(Reply reply) {
                replies.add(reply);
                assertThat(replies).as("replies").hasSizeLessThanOrEqualTo(sent);
                boolean isPop = line.contains("POP ");
                if (isPop && reply instanceof Reply.Failure) {
                    assertThat(hasWaited)
                            .as("%s gets %s after blocking", line, reply)
                            .isFalse();
                    refused++;
                } else if (isPop && !(reply instanceof Reply.Nil || reply instanceof Reply.NilArray)) {
                    Reply element =
                            reply instanceof Reply.Array pair ? pair.items().get(1) : reply;
                    assertThat(popped.add(element.toString()))
                            .as("%s again", element)
                            .isTrue();
                    served++;
                }
                replaced += line.startsWith("SET") ? 1 : 0;
            }
        }
    }
}
