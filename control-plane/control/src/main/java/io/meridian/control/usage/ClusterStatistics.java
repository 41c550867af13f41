// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.common.ControlException;
import io.meridian.engine.topic.group.ReadGroups;
import io.meridian.metadata.Database;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Collects one database's statistics from its groups and from all nodes, without waking it. Thread-safe; blocks. */
public final class ClusterStatistics {
    /** How many days, including today, the statistics cover besides the current month. */
    public static final int DAYS = 5;

    private final UsageReader reader;
    private final ActivityRecorder activity;

    /**
     * A database's statistics.
     *
     * @param recorded the usage that its groups have, which never decreases; empty if they did not answer
     * @param current the same with what the answering nodes have not reported yet
     * @param problem why there is no usage; empty if there is
     */
    public record Statistics(
            long today,
            Optional<DatabaseUsage> recorded,
            Optional<DatabaseUsage> current,
            String problem,
            TimeSeries series) {}

    public ClusterStatistics(UsageReader reader, ActivityRecorder activity) {
        this.reader = reader;
        this.activity = activity;
    }

    /**
     * A month's usage, with what the answering nodes have not reported yet. Throws {@link ControlException} if a group
     * does not answer, or if the month is not kept.
     */
    public DatabaseUsage usageIn(Database database, YearMonth month) {
        DatabaseUsage recorded = reader.read(database, month);
        long today = reader.today();
        return month.equals(Months.ofDay(today))
                ? recorded.withUnreported(activity.askAll(database.id(), 0, 0).replies(), today)
                : recorded;
    }

    /** Never fails for a node or group that is down: the result says what is missing. */
    public Statistics of(Database database, Period period) {
        long today = reader.today();
        Optional<DatabaseUsage> recorded = Optional.empty();
        String problem = "";
        try {
            recorded = Optional.of(
                    reader.read(database, Math.min(today - DAYS + 1, Months.firstDay(Months.ofDay(today))), today));
        } catch (ControlException failed) {
            problem = failed.getMessage();
        }
        long nowMillis = reader.nowMillis();
        ActivityRecorder.Answers answers = activity.askAll(
                database.id(), period.stepSeconds(), period.startSecond(TimeUnit.MILLISECONDS.toSeconds(nowMillis)));
        return new Statistics(
                today,
                recorded,
                recorded.map(usage -> usage.withUnreported(answers.replies(), today)),
                problem,
                TimeSeries.merge(answers, period, nowMillis));
    }

    /**
     * A database's first consumer groups with their lag; none unless it has had records recently.
     *
     * @throws ControlException if its group does not answer
     */
    public List<ReadGroups.Summary> consumerGroups(Database database, DatabaseUsage usage) {
        return usage.topics().hasRecentRecords(reader.nowMillis()) ? reader.consumerGroups(database) : List.of();
    }
}
