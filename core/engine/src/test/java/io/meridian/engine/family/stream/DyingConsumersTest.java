// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ten consumers share a stream, and most die with pending entries. The survivors process every entry exactly once. */
final class DyingConsumersTest {
    private static final int CONSUMERS = 10;
    private static final int ENTRIES = 3_000;

    private final TextRedis redis = new TextRedis();
    private final TreeSet<String> processed = new TreeSet<>();
    // The unacknowledged entries of each live consumer.
    private final Map<Integer, List<String>> held = new TreeMap<>();

    /** @param takesOver the command with which a consumer claims the dead consumers' entries */
    @ParameterizedTest
    @CsvSource({
        "1, XAUTOCLAIM s g @ 1000 0 COUNT 20",
        "2, XAUTOCLAIM s g @ 1000 0 COUNT 20",
        "3, XREADGROUP GROUP g @ COUNT 20 CLAIM 1000 STREAMS s >",
        "4, XREADGROUP GROUP g @ COUNT 20 CLAIM 1000 STREAMS s >"
    })
    void everyEntryIsProcessedOnce(long seed, String takesOver) {
        Random random = new Random(seed);
        redis.run("XGROUP CREATE s g $ MKSTREAM");
        for (int i = 0; i < CONSUMERS; i++) {
            held.put(i, new ArrayList<>());
        }
        for (int added = 0; processed.size() < ENTRIES; ) {
            if (added < ENTRIES) {
                redis.run("XADD s " + ++added + "-0 f v");
            }
            redis.cli.pass(random.nextInt(20));
            int consumer = new ArrayList<>(held.keySet()).get(random.nextInt(held.size()));
            if (held.size() > 2 && random.nextInt(200) == 0) {
                held.remove(consumer);
                continue;
            }
            List<String> hands = Objects.requireNonNull(held.get(consumer));
            acknowledge(hands);
            String line = random.nextInt(4) == 0 ? takesOver : "XREADGROUP GROUP g @ COUNT 5 STREAMS s >";
            hands.addAll(ids(redis.cli.run(line.replace("@", "c" + consumer)).reply()));
            assertThat(redis.cli.nowMillis()).as("time of seed %d", seed).isLessThan(1_000_000L);
        }
        redis.assertReply("XPENDING s g", "[0 nil nil nil]");
        assertThat(held).hasSize(2);
    }

    private void acknowledge(List<String> ids) {
        for (String id : ids) {
            if (redis.text("XACK s g " + id).equals("1")) {
                assertThat(processed.add(id))
                        .as("%s is processed for the first time", id)
                        .isTrue();
            }
        }
        ids.clear();
    }

    /** The IDs of the entries in a reply, at any depth. */
    private static List<String> ids(Reply reply) {
        List<String> ids = new ArrayList<>();
        switch (reply) {
            case Reply.Streams streams -> streams.keysAndValues().forEach(item -> ids.addAll(ids(item)));
            case Reply.Array array
            when isEntry(array.items()) ->
                ids.add(((Reply.Bulk) array.items().getFirst()).bytes().toString());
            case Reply.Array array -> array.items().forEach(item -> ids.addAll(ids(item)));
            default -> {}
        }
        return ids;
    }

    /** Whether the items are an ID and an entry's single field-value pair. */
    private static boolean isEntry(List<Reply> items) {
        return items.size() > 1
                && items.getFirst() instanceof Reply.Bulk
                && items.get(1).equals(new Reply.Array(List.of(Reply.Bulk.of("f"), Reply.Bulk.of("v"))));
    }
}
