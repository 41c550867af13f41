// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.usage.QueueUsage;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The counts that are billed, and the quota that depends on them. */
class QueueUsageTest {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final TestQueue queue = new TestQueue();
    private final RedisCli redis = queue.redis;

    private DailyCounts today() {
        return queue.usage().on(redis.nowMillis() / DAY_MILLIS);
    }

    @Test
    void aRetryAndARepeatedReportCountNoFurtherMessage() {
        queue.publish(spec("abc"));
        queue.respond(queue.claim().getFirst(), 500);
        redis.pass(1_000);
        Delivery second = queue.claim().getFirst();
        queue.respond(second, 200);
        queue.respond(second, 200);

        assertThat(today()).isEqualTo(new DailyCounts(1, 2, 1, 0, 0, 3));
    }

    @Test
    void writesThatAreUndoneAreNotCounted() {
        queue.limits = queue.limits.withMessagesPerDay(2);
        queue.publish(spec("a"));
        Publication one = Publication.of(spec("b"));

        assertThatThrownBy(() -> queue.run(new Publish(List.of(one, one)))).hasMessageContaining("daily quota");
        assertThat(today().published()).isEqualTo(1);
    }

    @Test
    void aSleepingDatabaseReportsItsUsage() {
        queue.publish(spec("abc"));
        // The file is thrown away, so a wake would fail.
        assertThat(SleepFile.write(redis.state(), 0, _ -> {})).isPresent();

        assertThat(today().bytes()).isEqualTo(3);
        assertThat(queue.usage().status().backlog()).isEqualTo(1);
    }

    @Test
    void theLatestDaysAreKeptAndAClockThatWasFarAheadDisplacesNone() {
        DailyCounts one = new DailyCounts(1, 0, 0, 0, 0, 0);
        QueueUsage usage = QueueUsage.NONE;
        for (long day = 1; day <= 200; day++) {
            usage = usage.plus(day, one);
        }
        usage = usage.plus(199, one).plus(200, one).plus(9_000, one).plus(201, one);

        assertThat(usage.days()).hasSize(DayTable.DAYS_MAX).endsWith(201L);
        assertThat(usage.on(199).published()).isEqualTo(2);
        assertThat(usage.on(200).published()).isEqualTo(2);
    }

    @Test
    void theFormatIsPinned() {
        QueueUsage usage = QueueUsage.NONE
                .plus(7, new DailyCounts(1, 2, 3, 4, 5, 6))
                .plus(8, new DailyCounts(9, 0, 0, 0, 0, 10))
                .with(new QueueUsage.Status(11, 12, QueueUsage.Pause.RESTORED));
        byte[] expected = HexFormat.of().parseHex("0107010203040506" + "0809000000000a" + "0b0c02");

        for (QueueUsage same : List.of(usage, QueueUsage.readFrom(new ByteReader(Bytes.of(expected))))) {
            ByteWriter out = new ByteWriter(32);
            same.writeTo(out);
            assertThat(out.toArray()).isEqualTo(expected);
        }
    }
}
