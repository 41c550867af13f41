// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.CommandException;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.usage.TopicUsage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TopicMeteringTest {
    private final TestTopics topics = new TestTopics();
    private final long today = UsageByDay.dayOf(topics.redis.nowMillis());

    TopicMeteringTest() {
        var _ = topics.create("clicks", 1);
    }

    @Test
    void eachStoredRecordCountsOnceOnItsDay() {
        AppendAll produce = new AppendAll(new AppendAll.Id("node", 0, 1), List.of(batchFor("clicks")));
        var _ = topics.run(produce);
        var _ = topics.run(produce);
        topics.redis.pass(TimeUnit.DAYS.toMillis(1));
        var _ = topics.redis.run("TOPIC.ADD clicks c");

        TopicUsage.Report usage = topics.usage();
        assertThat(usage.produced().valueOn(today, 0)).isEqualTo(2);
        assertThat(usage.produced().valueOn(today, 1))
                .isEqualTo(batchFor("clicks").bytes().length());
        assertThat(usage.produced().valueOn(today + 1, 0)).isEqualTo(1);
    }

    @Test
    void aWriteThatIsUndoneDoesNotCount() {
        AppendAll produce =
                new AppendAll(new AppendAll.Id("node", 0, 1), List.of(batchFor("clicks"), batchFor("absent")));

        assertThatThrownBy(() -> topics.run(produce)).isInstanceOf(CommandException.class);
        assertThat(topics.usage().produced().rows()).isZero();
        assertThat(topics.usage().diskBytes()).isZero();
    }

    @Test
    void diskAccruesDuringSleepAndAcrossASnapshot() throws IOException {
        var _ = topics.run(new Append(List.of(batchFor("clicks"))));
        long bytes = topics.state().usedDiskBytes();
        GroupState loaded = SnapshotTest.load(SnapshotTest.save(topics.redis.state()));
        // The file is thrown away, so a wake would fail.
        assertThat(SleepFile.write(loaded, 0, _ -> {})).isPresent();

        TopicUsage.Report usage = loaded.view(0, 0, topics.redis.nowMillis() + 100_000, 0)
                .usageOf(0, today, today)
                .topics();

        assertThat(usage.diskByteSeconds().valueOn(today, 0))
                .isEqualTo(100 * bytes)
                .isPositive();
        assertThat(usage.produced().valueOn(today, 0)).isEqualTo(2);
        assertThat(usage.topics()).isEqualTo(1);
    }

    private Append.Batch batchFor(String topic) {
        return new Append.Batch(topic, 0, topics.batch("a", "b").build(), false, topics.redis.nowMillis());
    }
}
