// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.catalog.RegionSurvivalDays;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.usage.DatabaseUsage.State;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.family.connection.UsageCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.topic.group.ReadGroups;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.TopicUsage;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Reads the replicated usage of any number of databases from their groups' leaders. Only a database that is read
 * alone wakes, and only if it has expired keys. Thread-safe; its methods block, and throw
 * {@link ControlException} if a group does not answer.
 */
public final class UsageReader {
    /** How many databases one query covers. It then holds the group's shared lock for a few milliseconds. */
    private static final int DATABASES_PER_QUERY = 256;

    /** How long to wait for the switch of a move to end. */
    private static final Duration SWITCH_WAIT = Duration.ofSeconds(3);

    private final NodeClock clock;
    private final GroupCalls groups;
    private final LongSupplier agreedMillis;

    /** @param agreedMillis the cluster's agreed wall clock, in milliseconds. */
    public UsageReader(GroupCalls groups, LongSupplier agreedMillis) {
        this.clock = groups.clock();
        this.groups = groups;
        this.agreedMillis = agreedMillis;
    }

    long nowMillis() {
        return agreedMillis.getAsLong();
    }

    /** The current day, counted from 1970-01-01 in UTC. */
    public long today() {
        return UsageByDay.dayOf(nowMillis());
    }

    /** Reads one database's usage in a month; throws if that month is not kept. */
    public DatabaseUsage read(Database database, YearMonth month) {
        Months.requireKept(month, today());
        return read(database, Months.firstDay(month), Months.lastDay(month));
    }

    /** Reads one database's usage from one day to another, both included. */
    public DatabaseUsage read(Database database, long firstDay, long lastDay) {
        removeExpiredKeys(database);
        return readWithoutWaking(database, firstDay, lastDay);
    }

    /** Like {@link #read(Database, long, long)}, but expired keys of a sleeping database may still count as storage. */
    public DatabaseUsage readWithoutWaking(Database database, long firstDay, long lastDay) {
        DatabaseUsage usage = readAsIs(database, firstDay, lastDay);
        if (usage.state() != State.COMPLETE) {
            throw incomplete(database, usage.state());
        }
        return usage;
    }

    /** DBSIZE wakes a sleeping database that has expired keys, and returns once they are removed. */
    private void removeExpiredKeys(Database database) {
        for (String group : groups.layoutOf(database).groups()) {
            if (groups.topology().findGroup(GroupId.parse(group)).isPresent()) {
                var _ = groups.read(group, database.id(), Args.of("DBSIZE"));
            }
        }
    }

    static ControlException incomplete(Database database, State state) {
        return Kind.UNAVAILABLE.error("the usage of database " + database.name() + " cannot be read while it is being "
                + (state == State.CLOSED ? "created or deleted" : "moved") + ": try again");
    }

    /** Like {@link #read(Database, long, long)}, but the result may be incomplete. */
    DatabaseUsage readAsIs(Database database, long firstDay, long lastDay) {
        List<DatabaseUsage> one = new ArrayList<>();
        readAll(List.of(database), firstDay, lastDay, (_, usage) -> one.add(usage));
        return one.getFirst();
    }

    /** Reads the first page of a database's consumer groups, which wakes it. */
    List<ReadGroups.Summary> consumerGroups(Database database) {
        ReadGroups query = new ReadGroups("");
        Args line = TopicCommands.lineOf(query, TopicLimits.DEFAULT);
        Reply reply = groups.read(mainGroupOf(database), database.id(), line).reply();
        if (reply instanceof Reply.Failure failure) {
            throw Kind.UNAVAILABLE.error("the consumer groups cannot be read: " + failure.line());
        }
        return TopicCommands.resultOf(query, reply).groups();
    }

    String mainGroupOf(Database database) {
        return groups.layoutOf(database).main();
    }

    /** Passes on each database's usage, in no particular order. The receiver must check its state. */
    void readAll(
            Collection<Database> databases, long firstDay, long lastDay, BiConsumer<Database, DatabaseUsage> receiver) {
        for (List<Database> ofOneGroup : databases.stream()
                .collect(Collectors.groupingBy(this::mainGroupOf))
                .values()) {
            for (int from = 0; from < ofOneGroup.size(); from += DATABASES_PER_QUERY) {
                int to = Math.min(ofOneGroup.size(), from + DATABASES_PER_QUERY);
                readUntilSettled(ofOneGroup.subList(from, to), firstDay, lastDay, receiver);
            }
        }
    }

    private void readUntilSettled(
            List<Database> databases, long firstDay, long lastDay, BiConsumer<Database, DatabaseUsage> receiver) {
        long deadlineNanos = clock.nanos() + SWITCH_WAIT.toNanos();
        List<Database> left = databases;
        while (true) {
            boolean isLast = clock.nanos() - deadlineNanos >= 0;
            Map<Integer, DatabaseUsage> answers = readOnce(left, firstDay, lastDay);
            List<Database> disputed = new ArrayList<>();
            for (Database database : left) {
                DatabaseUsage usage = Objects.requireNonNull(answers.get(database.id()));
                if (usage.state() == State.DISPUTED && !isLast) {
                    disputed.add(database);
                } else {
                    receiver.accept(database, usage);
                }
            }
            if (disputed.isEmpty()) {
                return;
            }
            left = disputed;
            GroupCalls.pause(
                    GroupCalls.RETRY_MILLIS, clock); // no event tells this node that it has learned of a switch
        }
    }

    private Map<Integer, DatabaseUsage> readOnce(List<Database> databases, long firstDay, long lastDay) {
        Map<Integer, Layout> layouts = new HashMap<>();
        Map<String, List<Integer>> idsByGroup = new HashMap<>();
        for (Database database : databases) {
            Layout layout = groups.layoutOf(database);
            layouts.put(database.id(), layout);
            layout.groups()
                    .forEach(group -> idsByGroup
                            .computeIfAbsent(group, _ -> new ArrayList<>())
                            .add(database.id()));
        }
        Map<Integer, Map<String, GroupUsage>> parts = new HashMap<>();
        idsByGroup.forEach((group, ids) -> {
            if (groups.topology().findGroup(GroupId.parse(group)).isPresent()) {
                List<GroupUsage> answers = query(group, ids, firstDay, lastDay);
                for (int i = 0; i < ids.size(); i++) {
                    parts.computeIfAbsent(ids.get(i), _ -> new HashMap<>()).put(group, answers.get(i));
                }
            }
        });
        Map<Integer, DatabaseUsage> all = new HashMap<>();
        for (Database database : databases) {
            int id = database.id();
            Layout layout = Objects.requireNonNull(layouts.get(id));
            all.put(id, combine(layout, parts.getOrDefault(id, Map.of()), regionSurvivalDays(database, layout)));
        }
        return all;
    }

    /** A configured database has no history, so its present setting counts for all days. */
    private LongPredicate regionSurvivalDays(Database database, Layout layout) {
        if (database.record().isPresent()) {
            return day -> RegionSurvivalDays.includes(database.record().get(), day);
        }
        boolean isAsked = groups.topology()
                .findGroup(GroupId.parse(layout.main()))
                .filter(database.placement()::survivesRegionIn)
                .isPresent();
        return _ -> isAsked;
    }

    private List<GroupUsage> query(String group, List<Integer> ids, long firstDay, long lastDay) {
        groups.requireLevel(group);
        Reply reply = groups.read(group, OpenDatabases.SYSTEM_ID, UsageCommands.queryLine(firstDay, lastDay, ids))
                .reply();
        if (reply instanceof Reply.Array(List<Reply> answers) && answers.size() == ids.size()) {
            return answers.stream()
                    .map(answer -> GroupUsage.decoded(((Reply.Bulk) answer).bytes()))
                    .toList();
        }
        throw Kind.UNAVAILABLE.error("group " + group + " did not return its usage: "
                + (reply instanceof Reply.Failure failure ? failure.line() : reply));
    }

    /**
     * Adds up the groups' answers. They were read at different times, so the sum is right only if each group serves
     * what the layout says, and knows of no later layout: then no history has passed from one to another in between.
     */
    static DatabaseUsage combine(Layout layout, Map<String, GroupUsage> parts, LongPredicate survivesRegionOn) {
        boolean isDisputed = false;
        boolean isClosed = false;
        for (String group : layout.groups()) {
            GroupUsage part = parts.get(group);
            Layout served = part == null
                    ? null
                    : part.ownership().map(KeyOwnership::next).orElse(null);
            if (part == null) {
                isDisputed = true;
            } else if (served != null) {
                isDisputed |= served.generation() > layout.generation() || layout.assignsMoreTo(group, served);
            } else {
                // A drop also removes the ownership.
                isDisputed |= part.isOpen() && layout.generation() > 0;
            }
            isClosed |= part != null && !part.isOpen();
        }
        GroupUsage main = parts.get(layout.main());
        return new DatabaseUsage(
                isDisputed ? State.DISPUTED : isClosed ? State.CLOSED : State.COMPLETE,
                main == null ? UsageByDay.NONE : main.traffic(),
                main == null ? QueueUsage.NONE : main.queue(),
                main == null ? TopicUsage.Report.NONE : main.topics(),
                List.copyOf(parts.values()),
                survivesRegionOn);
    }
}
