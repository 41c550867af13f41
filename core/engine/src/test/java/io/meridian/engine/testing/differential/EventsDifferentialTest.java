// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keyspace notifications are the same as from a real Redis, for any set of event classes. */
@Tag("scaled")
class EventsDifferentialTest {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(5_000, 20_000));
    private static final String END = "end";
    private static final String KINDS = "g$lshzxet";
    // The classes change often enough that each event is tested both enabled and disabled.
    private static final int COMMANDS_WITH_SAME_KINDS = 100;

    private final RedisCli engine = new RedisCli(System.currentTimeMillis());

    @Test
    void eachCommandEmitsTheSameEvents() {
        Draw draw = new Draw(Long.getLong(Differential.SEED, 1));
        Map<String, String> differences = new TreeMap<>();
        int eventCount = 0;
        try (RedisServer redis = RedisServer.start();
                RespConnection oracle = redis.connect(2);
                RespConnection listener = redis.connect(2)) {
            listener.send(List.of(CommandLine.split("PSUBSCRIBE __key*__:*")));
            listener.send(List.of(CommandLine.split("PSUBSCRIBE " + END)));
            engine.listen();
            String kinds = KINDS;
            for (int i = 0; i < COMMANDS; i++) {
                if (i % COMMANDS_WITH_SAME_KINDS == 0) {
                    kinds = KINDS.chars()
                            .filter(_ -> draw.below(4) > 0)
                            .mapToObj(Character::toString)
                            .collect(Collectors.joining());
                    var _ = oracle.send(List.of(CommandLine.split("CONFIG SET notify-keyspace-events KE" + kinds)));
                }
                List<Bytes> line = draw.oneOf(Families.ALL).next(draw);
                var _ = oracle.send(List.of(line));
                engine.nowIs(System.currentTimeMillis());
                var _ = engine.reply(line);
                List<String> expected = notifications(oracle, listener);
                List<String> actual = engine.notifications(kinds);
                eventCount += expected.size();
                if (!expected.equals(actual)) {
                    differences.putIfAbsent(
                            line.getFirst().toString().toUpperCase(java.util.Locale.ROOT),
                            "\n" + CommandLine.join(line) + "\n  redis  " + expected + "\n  engine " + actual);
                }
            }
        }
        assertThat(differences.values()).isEmpty();
        assertThat(eventCount).isGreaterThan(COMMANDS / 4);
    }

    private static List<String> notifications(RespConnection oracle, RespConnection listener) {
        var _ = oracle.send(List.of(CommandLine.split("PUBLISH " + END + " x")));
        List<String> notifications = new ArrayList<>();
        while (true) {
            List<RespValue> items = listener.receive().items();
            String channel = items.get(2).content().toString();
            if (channel.equals(END)) {
                return notifications;
            }
            notifications.add(channel + " " + items.get(3).content());
        }
    }
}
