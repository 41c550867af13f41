// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.keyspace.GroupKeys;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands by which nodes report usage to a group, and by which clients and nodes read it. None touches a key. */
public final class UsageCommands {
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, STALE};

    private static final int DEFAULT_DAYS = 31;

    /** The arguments of a report without the counts of feature level 3. */
    private static final int REPORT_ARGS = 10;

    /** The position of the first id in {@link #queryLine}. */
    private static final int FIRST_ID = 4;

    static final Command USAGE = MERIDIAN.read("MERIDIAN|USAGE", -2, KeySpec.NONE, "0.1.0", UsageCommands::usage);

    static final Command USED = MERIDIAN.write(
                    "MERIDIAN|USED", -REPORT_ARGS, KeySpec.NONE, "0.1.0", UsageCommands::report, INTERNAL)
            .onReplay(Replay.IGNORED)
            .fixedBelow(FeatureLevels.LEVEL_3);

    static final Command USAGE_OF = MERIDIAN.read(
                    "MERIDIAN|USAGE-OF", -FIRST_ID, KeySpec.NONE, "0.3.0", UsageCommands::usageOf, INTERNAL)
            .atLevel(FeatureLevels.LEVEL_3);

    private UsageCommands() {}

    private static Query usage(Args args) {
        if (args.count() > 3) {
            throw new CommandException(Errors.wrongArity("MERIDIAN|USAGE"));
        }
        long maxDays = args.count() == 3 ? args.longAt(2) : DEFAULT_DAYS;
        if (maxDays < 1) {
            throw new CommandException(Errors.NOT_POSITIVE);
        }
        return keys -> new Reply.Array(keys.usage().days().descendingMap().entrySet().stream()
                .limit(maxDays)
                .map(day -> day(day.getKey(), day.getValue(), keys.featureLevel()))
                .toList());
    }

    private static Reply day(long day, Amounts amounts, int featureLevel) {
        List<Reply> fields = new ArrayList<>(List.of(
                Reply.Bulk.of("day"),
                Reply.Bulk.of(LocalDate.ofEpochDay(day).toString()),
                Reply.Bulk.of("reads"),
                Reply.Int.of(amounts.reads()),
                Reply.Bulk.of("writes"),
                Reply.Int.of(amounts.writes()),
                Reply.Bulk.of("other-commands"),
                Reply.Int.of(amounts.others()),
                Reply.Bulk.of("received-bytes"),
                Reply.Int.of(amounts.receivedBytes()),
                Reply.Bulk.of("sent-bytes"),
                Reply.Int.of(amounts.sentBytes())));
        // A script or transaction in the log may read this reply.
        if (featureLevel >= FeatureLevels.LEVEL_3) {
            fields.addAll(List.of(Reply.Bulk.of("scripts"), Reply.Int.of(amounts.scripts())));
        }
        return new Reply.Pairs(fields);
    }

    /**
     * {@code MERIDIAN USED node process reads writes others received sent day [scripts [records]]}: a node reports a
     * database's cumulative usage on that node, from the node's start to the end of the given day.
     */
    private static Mutation report(Args args) {
        if (args.count() > REPORT_ARGS + 2) {
            throw new CommandException(Errors.wrongArity("MERIDIAN|USED"));
        }
        boolean hasScripts = args.count() > REPORT_ARGS;
        if (hasScripts) {
            args.requireLevel(FeatureLevels.LEVEL_3);
        }
        Bytes node = args.bytesAt(2);
        long start = args.longAt(3);
        Amounts total = new Amounts(
                args.longAt(4),
                args.longAt(5),
                args.longAt(6),
                args.longAt(7),
                args.longAt(8),
                hasScripts ? args.longAt(REPORT_ARGS) : 0,
                args.count() > REPORT_ARGS + 1 ? args.longAt(REPORT_ARGS + 1) : 0);
        long day = args.longAt(9);
        return (keys, _) -> {
            // The node's clock may be ahead of the group's.
            long today = UsageByDay.dayOf(keys.nowMillis() - keys.aheadMillis());
            keys.usageToChange().report(node, start, total, Math.min(day, today));
            return Reply.OK;
        };
    }

    /** The query whose reply has one encoded {@link GroupUsage} per database, for the days from one to another. */
    public static Args queryLine(long firstDay, long lastDay, List<Integer> databases) {
        return Args.of(Stream.concat(Stream.of("MERIDIAN", "USAGE-OF", firstDay, lastDay), databases.stream())
                .map(String::valueOf)
                .toArray(String[]::new));
    }

    private static Query usageOf(Args args) {
        long firstDay = args.longAt(2);
        long lastDay = args.longAt(3);
        int[] databases = IntStream.range(FIRST_ID, args.count())
                .map(at -> Math.clamp(args.longAt(at), 0, GroupKeys.DATABASES_MAX))
                .toArray();
        return keys -> {
            keys.chargeWork((long) databases.length * DayTable.DAYS_MAX);
            return new Reply.Array(Arrays.stream(databases)
                    .<Reply>mapToObj(id ->
                            new Reply.Bulk(keys.usageOf(id, firstDay, lastDay).encoded()))
                    .toList());
        };
    }
}
