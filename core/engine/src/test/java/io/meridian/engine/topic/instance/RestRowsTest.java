// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.CommandException;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.instance.InstanceOperations.ReadInstances;
import io.meridian.engine.topic.instance.InstanceOperations.SaveInstance;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Atomic appends, and the expiry of receipts and instances. */
class RestRowsTest {
    private final TestTopics topics = new TestTopics();

    @BeforeEach
    void createTopic() {
        var _ = topics.create("t", 2);
    }

    @Test
    void aRefusedBatchKeepsTheOthersFromBeingAppended() {
        assertThatThrownBy(() -> topics.run(append(0, 1, 0, 1, 2)))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("has no partition 2");

        assertThat(topics.state().totals().diskBytes()).isZero();
        assertThat(offsetsOf(append(0, 1, 0, 1, 0))).containsExactly(0L, 0L, 1L);
        assertThat(topics.batches("t", 0)).hasSize(2);
    }

    @Test
    void aRepeatedRequestGetsItsFirstResult() {
        assertThat(offsetsOf(append(0, 1, 0))).containsExactly(0L);
        assertThat(offsetsOf(append(1, 1, 0))).containsExactly(1L);

        assertThat(offsetsOf(append(0, 1, 0))).containsExactly(0L);
        assertThat(offsetsOf(append(0, 2, 0))).containsExactly(2L);
        assertThat(topics.state().tables().rows(RestTables.RECEIPTS, Key.ROOT)).hasSize(2);
    }

    @Test
    void rowsExpireUnlessTheyAreSavedAgain() {
        var _ = topics.run(append(0, 1, 0));
        var _ = topics.run(new SaveInstance(instance("abandoned")));
        for (int i = 0; i < 8; i++) {
            var _ = topics.run(new SaveInstance(instance("running")));
            passQuarterOfAnHour();
        }
        assertThat(topics.run(new ReadInstances())).containsExactly(instance("running"));
        assertThat(topics.state().tables().rows(RestTables.RECEIPTS, Key.ROOT)).isEmpty();

        for (int i = 0; i < 8; i++) {
            passQuarterOfAnHour();
        }
        assertThat(topics.run(new ReadInstances())).isEmpty();
        assertThat(topics.state().tables().rows(RestTables.NEXT_EXPIRY, Key.ROOT))
                .isEmpty();
    }

    private void passQuarterOfAnHour() {
        topics.redis.pass(Duration.ofMinutes(15).toMillis());
        var _ = topics.run(new Maintain());
    }

    private static ConsumerInstance instance(String name) {
        return new ConsumerInstance(
                new ConsumerInstance.Name("g", name),
                new ConsumerInstance.Settings(true, 0, ConsumerInstance.OffsetReset.LATEST, 6_000),
                List.of("t"),
                List.of());
    }

    private AppendAll append(int slot, long nonce, int... partitions) {
        return new AppendAll(
                new AppendAll.Id("node", slot, nonce),
                IntStream.of(partitions)
                        .mapToObj(partition -> new Append.Batch(
                                "t", partition, topics.batch("v").build(), false, topics.redis.nowMillis()))
                        .toList());
    }

    private List<Long> offsetsOf(AppendAll append) {
        return topics.run(append).stream().map(Append.Result::baseOffset).toList();
    }
}
