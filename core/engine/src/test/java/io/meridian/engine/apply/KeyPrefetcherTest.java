// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Prefetching a batch's keys never changes the result, for any commands. */
final class KeyPrefetcherTest {
    /** Enough keys to enable prefetching. */
    private static final int KEYS = 30_000;

    private final Entries entries = new Entries();

    @Test
    void aBatchBehavesLikeItsCommandsOneByOne() {
        List<String> lines = lines();
        GroupState together = filled();
        GroupState alone = filled();

        for (int from = 0; from < lines.size(); from += 50) {
            apply(together, entries.entry(10, batch(lines.subList(from, from + 50))));
        }
        for (String line : lines) {
            apply(alone, entries.entry(10, batch(List.of(line))));
        }

        assertThat(together.size()).isEqualTo(alone.size()).isGreaterThan(KEYS / 2);
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            assertThat(together.view(0, 0, 10, 1)
                            .find(io.meridian.engine.Bytes.of(key))
                            .map(Object::toString))
                    .as(key)
                    .isEqualTo(alone.view(0, 0, 10, 1)
                            .find(io.meridian.engine.Bytes.of(key))
                            .map(Object::toString));
        }
    }

    private GroupState filled() {
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
        for (int from = 0; from < KEYS; from += 1_000) {
            List<String> lines = new ArrayList<>();
            for (int i = from; i < from + 1_000; i++) {
                lines.add("SET k" + i + " v" + i);
            }
            apply(state, entries.entry(10, batch(lines)));
        }
        return state;
    }

    /** Commands with and without keys or arguments, on empty and non-empty databases. */
    private static List<String> lines() {
        Random random = new Random(1);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            String key = "k" + random.nextInt(KEYS);
            lines.add(
                    switch (random.nextInt(6)) {
                        case 0 -> "DEL " + key + " none";
                        case 1 -> "PUBLISH c " + key;
                        case 2 -> "MSET " + key + " 1 k" + random.nextInt(KEYS) + " 2";
                        case 3 -> "EVAL return(redis.call('INCR','n')) 0";
                        case 4 -> "APPEND " + key + " more";
                        default -> "SET " + key + " " + i;
                    });
        }
        return lines;
    }

    private long sequence;

    private CommandBatch batch(List<String> lines) {
        CommandBatch batch = new CommandBatch(7, ++sequence);
        for (String line : lines) {
            Batches.write(batch, 0, 0, Args.of(line.split(" ")));
        }
        return batch;
    }
}
