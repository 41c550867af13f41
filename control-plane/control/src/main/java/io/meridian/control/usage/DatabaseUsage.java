// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.catalog.FormerOwners;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.TopicUsage;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.NodeUsage;
import io.meridian.router.route.FeedWire;
import java.math.BigInteger;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** A database's usage by day, and its current size, over all groups of its layout. Immutable. */
public final class DatabaseUsage {
    private final State state;
    private final UsageByDay traffic;
    private final QueueUsage queue;
    private final TopicUsage.Report topics;
    private final List<GroupUsage> parts;
    private final LongPredicate survivesRegionOn;

    /** Whether the figures can be trusted. */
    enum State {
        COMPLETE,
        /** A group has dropped the database. */
        CLOSED,
        /** The groups disagree with this node about which of them serve the keys. */
        DISPUTED
    }

    /** The traffic, the queue and the topics are those of the main group. */
    DatabaseUsage(
            State state,
            UsageByDay traffic,
            QueueUsage queue,
            TopicUsage.Report topics,
            List<GroupUsage> parts,
            LongPredicate survivesRegionOn) {
        this.state = state;
        this.traffic = traffic;
        this.queue = queue;
        this.topics = topics;
        this.parts = List.copyOf(parts);
        this.survivesRegionOn = survivesRegionOn;
    }

    State state() {
        return state;
    }

    public long keys() {
        return parts.stream().mapToLong(GroupUsage::keys).sum();
    }

    public long bytes() {
        return parts.stream().mapToLong(GroupUsage::bytes).sum();
    }

    public QueueUsage.Status queueStatus() {
        return queue.status();
    }

    public TopicUsage.Report topics() {
        return topics;
    }

    public UsageTotals on(long day) {
        BigInteger byteSeconds = BigInteger.ZERO;
        for (GroupUsage part : parts) {
            byteSeconds = byteSeconds.add(BigInteger.valueOf(part.byteSeconds().valueOn(day, 0)));
        }
        UsageTotals used = new UsageTotals(traffic.on(day), byteSeconds, queue.on(day), TopicCounts.on(day, topics));
        return survivesRegionOn.test(day) ? used.withRegionSurvival(used) : used;
    }

    public UsageTotals in(YearMonth month) {
        return LongStream.rangeClosed(Months.firstDay(month), Months.lastDay(month))
                .mapToObj(this::on)
                .reduce(UsageTotals.NOTHING, UsageTotals::plus);
    }

    /** The month's usage by the owner to whom each day is billed. */
    Map<String, UsageTotals> byOwner(DatabaseRecord record, YearMonth month) {
        Map<String, UsageTotals> shares = new TreeMap<>();
        long createdDay = UsageByDay.dayOf(record.getCreatedMillis());
        for (long day = Months.firstDay(month); day <= Months.lastDay(month); day++) {
            UsageTotals used = on(day);
            if (day >= createdDay || !used.equals(UsageTotals.NOTHING)) {
                shares.merge(FormerOwners.ownerOn(record, day), used, UsageTotals::plus);
            }
        }
        return shares;
    }

    /**
     * A copy that also has what some nodes have not reported yet, as their next reports would add it.
     *
     * @param nodes their answers by name, which must be newer than this reading: a node may have restarted
     */
    DatabaseUsage withUnreported(Map<String, NodeUsage> nodes, long today) {
        UsageByDay all = traffic.copy();
        nodes.forEach((node, answer) ->
                all.report(Bytes.of(node), answer.getProcessId(), FeedWire.amounts(answer.getTotal()), today));
        return new DatabaseUsage(state, all, queue, topics, parts, survivesRegionOn);
    }
}
