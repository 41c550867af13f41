// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.meridian.engine.queue.model.DueTick;
import io.meridian.engine.queue.schedule.FireTicks;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTest {
    private static long millisOf(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # The grammar.
        5/20 4 ? JAN-feb,12 *  | 2027-02-28T04:25Z | 2027-02-28T04:45Z 2027-12-01T04:05Z
        0 0 13 * fri           | 2027-04-08T00:00Z | 2027-04-09T00:00Z 2027-04-13T00:00Z 2027-04-16T00:00Z
        0 0 */10 * 1           | 2027-04-02T00:00Z | 2027-04-05T00:00Z 2027-04-11T00:00Z
        0 0 */1 * 1            | 2027-04-02T00:00Z | 2027-04-05T00:00Z 2027-04-12T00:00Z
        0 0 * * 6-7            | 2027-04-02T00:00Z | 2027-04-03T00:00Z 2027-04-04T00:00Z 2027-04-10T00:00Z
        0 0 * * 1/2            | 2027-04-01T00:00Z | 2027-04-02T00:00Z 2027-04-05T00:00Z
        0 0 30 2 1             | 2027-01-01T00:00Z | 2027-02-01T00:00Z
        0 0 29 2 *             | 2096-02-29T00:00Z | 2104-02-29T00:00Z
        @weekly                | 2027-04-02T00:00Z | 2027-04-04T00:00Z
        TZ=Asia/Kolkata @daily | 2027-04-02T00:00Z | 2027-04-03T00:00+05:30
        @every 1m30s           | 2027-04-02T00:00Z | 2027-04-02T00:01:30Z 2027-04-02T00:03Z
        # A skipped time of day fires right after the gap, and only once.
        CRON_TZ=America/New_York 30 2 * * *     | 2027-03-14T00:00-05:00 | 2027-03-14T03:00-04:00 2027-03-15T02:30-04:00
        CRON_TZ=America/New_York 0,30 2,3 * * * | 2027-03-14T00:00-05:00 | 2027-03-14T03:00-04:00 2027-03-14T03:30-04:00
        CRON_TZ=America/Santiago @daily         | 2024-09-07T12:00-04:00 | 2024-09-08T01:00-03:00 2024-09-09T00:00-03:00
        CRON_TZ=Pacific/Apia 0 12 * * *         | 2011-12-29T12:00-10:00 | 2011-12-31T00:00+14:00 2011-12-31T12:00+14:00
        # A repeated time of day fires the first time.
        CRON_TZ=America/New_York 30 1 * * * | 2027-11-07T00:00-04:00 | 2027-11-07T01:30-04:00 2027-11-08T01:30-05:00
        CRON_TZ=America/New_York 30 1 * * * | 2027-11-07T01:10-05:00 | 2027-11-08T01:30-05:00
        # An expression for all hours keeps its rhythm.
        CRON_TZ=America/New_York 30 * * * * | 2027-03-14T01:30-05:00 | 2027-03-14T03:30-04:00
        CRON_TZ=America/New_York 30 * * * * | 2027-11-07T01:00-04:00 | 2027-11-07T01:30-04:00 2027-11-07T01:30-05:00
        CRON_TZ=America/New_York * * * * *  | 2027-11-07T01:59-04:00 | 2027-11-07T01:00-05:00 2027-11-07T01:01-05:00
        CRON_TZ=America/New_York * * 29 2 * | 2096-03-01T00:00-05:00 | 2104-02-29T00:00-05:00
        # Shifts of half an hour.
        CRON_TZ=Australia/Lord_Howe 15 2 * * * | 2027-10-03T00:00+10:30 | 2027-10-03T02:30+11:00 2027-10-04T02:15+11:00
        CRON_TZ=Australia/Lord_Howe 45 1 * * * | 2027-04-04T00:00+11:00 | 2027-04-04T01:45+11:00 2027-04-05T01:45+10:30
        CRON_TZ=Australia/Lord_Howe 45 * * * * | 2027-04-04T01:00+11:00 | 2027-04-04T01:45+11:00 2027-04-04T01:45+10:30
        CRON_TZ=Australia/Lord_Howe 0 * * * *  | 2027-10-03T01:00+10:30 | 2027-10-03T03:00+11:00
        """)
    void ticksFollowEachOther(String expression, String start, String ticks) {
        Cron cron = Cron.parse(expression);
        long millis = millisOf(start);
        for (String tick : ticks.split(" ", -1)) {
            millis = cron.first(millis);
            assertThat(Instant.ofEpochMilli(millis))
                    .isEqualTo(OffsetDateTime.parse(tick).toInstant());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                        | found 0
        * * * * * *               | found 6
        CRON_TZ=UTC               | found 0
        CRON_TZ=Mars/Olympus @daily | unknown time zone 'Mars/Olympus'
        CRON_TZ= * * * * *        | unknown time zone
        60 * * * *                | the minute must be from 0 to 59
        * 24 * * *                | the hour must be from 0 to 23
        * * 0 * *                 | the day must be from 1 to 31
        * * L * *                 | the day must be
        * * * 13 *                | the month must be from 1 to 12
        * * * * 8                 | the weekday must be from 0 to 7
        1,,2 * * * *              | the minute must be
        -1 * * * *                | the minute must be
        99999999999 * * * *       | the minute must be
        5-1 * * * *               | ends before it starts
        */0 * * * *               | must be a positive number
        */2/2 * * * *             | must be a positive number
        0 0 30,31 2 *             | never fires
        0 0 31 4,6,9,11 ?         | never fires
        @reboot                   | unknown descriptor
        @every 999ms              | from 1s to 366d
        @every 367d               | from 1s to 366d
        @every 5                  | @every
        """)
    void invalidExpressionIsRefusedWithItsCause(String expression, String cause) {
        assertThatThrownBy(() -> Cron.parse(expression))
                .hasMessageStartingWith("INVALID")
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"* * * * *", "@every 1m"})
    void nextTickFollowsTheTimeAtWhichATickWasHandedOut(String expression) {
        long due = millisOf("2027-01-01T00:00Z");
        List<DueTick> ticks = List.of(
                new DueTick("late", 1, expression, due, due + 3_600_500),
                new DueTick("early", 2, expression, due, due - 3_600_000));

        assertThat(Ticks.operationFor(ticks).ticks())
                .extracting(FireTicks.Tick::nextMillis)
                .containsExactly(due + 3_660_000, due - 3_540_000);
    }

    @Test
    void zoneThatThisNodeDoesNotKnowAffectsOnlyItsOwnTick() {
        List<FireTicks.Tick> ticks = Ticks.operationFor(List.of(
                        new DueTick("a", 1, "CRON_TZ=Mars/Olympus @daily", 1, 1), new DueTick("b", 2, "@hourly", 1, 1)))
                .ticks();

        assertThat(ticks).extracting(FireTicks.Tick::nextMillis).containsExactly(0L, 3_600_000L);
        assertThat(ticks.getFirst().error()).endsWith("unknown time zone 'Mars/Olympus'");
    }

    /** The zones have no daylight saving, for which cron-utils has other rules. */
    @Test
    void randomExpressionsAgreeWithCronUtils() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        CronParser oracle = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
        for (int i = 0; i < Integer.getInteger("expressions", 300); i++) {
            String fields = String.join(
                    " ",
                    field(random, 0, 59),
                    field(random, 0, 23),
                    field(random, 1, 28),
                    field(random, 1, 12),
                    field(random, 0, 6));
            ZoneId zone = ZoneId.of(
                    List.of("UTC", "Asia/Kathmandu", "Pacific/Honolulu").get(random.nextInt(3)));
            Cron cron = Cron.parse("CRON_TZ=" + zone + " " + fields);
            ExecutionTime expected = ExecutionTime.forCron(oracle.parse(fields));
            ZonedDateTime time = Instant.ofEpochSecond(random.nextLong(1_700_000_000, 2_500_000_000L))
                    .atZone(zone);
            for (int tick = 0; tick < 3; tick++) {
                ZonedDateTime next = Instant.ofEpochMilli(
                                cron.first(time.toInstant().toEpochMilli()))
                        .atZone(zone);
                assertThat(next)
                        .as("%s after %s", fields, time)
                        .isEqualTo(expected.nextExecution(time).orElseThrow());
                time = next;
            }
        }
    }

    private static String field(Random random, int min, int max) {
        int from = random.nextInt(min, max);
        int to = random.nextInt(from + 1, max + 1);
        int step = random.nextInt(2, max);
        return switch (random.nextInt(7)) {
            case 0 -> Integer.toString(from);
            case 1 -> from + "," + to;
            case 2 -> from + "-" + to;
            case 3 -> from + "-" + to + "/" + step;
            case 4 -> "*/" + step;
            default -> "*";
        };
    }
}
