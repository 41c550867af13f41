// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.catalog;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.placement.KeyOwnership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The internal commands that nodes use for records and managed databases, with builders for them. Clients cannot call
 * them. All are sent with the id {@link OpenDatabases#SYSTEM_ID}, so that no limit of a database applies to them.
 */
public final class CatalogCommands {
    private static final String SINCE = "0.3.0";
    private static final int STEP_ARGS = 4;
    private static final String IF_UNUSED = "IF-UNUSED";
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI};

    /** The commands that delete a database or its tokens are flagged as removals, so that they run on a full disk. */
    private static final Flag[] REMOVAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, REMOVES};

    private static final List<Command> OF_LEVEL_3 = Stream.<Command>of(
                    MERIDIAN.write("MERIDIAN|RECORD-WRITE", -6, NONE, SINCE, args -> write(args, false), INTERNAL)
                            .onReplay(Replay.IGNORED),
                    MERIDIAN.write("MERIDIAN|RECORD-RELEASE", -6, NONE, SINCE, args -> write(args, true), REMOVAL)
                            .onReplay(Replay.IGNORED),
                    MERIDIAN.read("MERIDIAN|RECORD-CHANGES", 4, NONE, SINCE, CatalogCommands::changes, INTERNAL),
                    MERIDIAN.write("MERIDIAN|DATABASE-OPEN", 4, NONE, SINCE, CatalogCommands::open, INTERNAL)
                            .onReplay(Replay.IGNORED),
                    MERIDIAN.write("MERIDIAN|DATABASE-UPDATE", 4, NONE, SINCE, CatalogCommands::open, REMOVAL)
                            .onReplay(Replay.IGNORED),
                    MERIDIAN.write("MERIDIAN|DATABASE-DROP", -3, NONE, SINCE, CatalogCommands::drop, REMOVAL)
                            .onReplay(Replay.IGNORED),
                    MERIDIAN.read("MERIDIAN|DATABASE-STATUS", 3, NONE, SINCE, CatalogCommands::status, INTERNAL),
                    MERIDIAN.read("MERIDIAN|DATABASE-LIST", 3, NONE, SINCE, CatalogCommands::list, INTERNAL))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_3))
            .toList();

    public static final List<Command> ALL =
            Stream.concat(OF_LEVEL_3.stream(), UserCopyCommands.ALL.stream()).toList();

    private CatalogCommands() {}

    /**
     * Builds the command for {@link RecordTable#apply}. Its reply is the table's new revision, or nil for a conflict.
     *
     * @param isRelease whether the change is needed to delete something, and so runs although space is short
     */
    public static Args writeLine(List<RecordTable.Step> steps, boolean isRelease) {
        List<Bytes> words = new ArrayList<>();
        words.add(Bytes.of("MERIDIAN"));
        words.add(Bytes.of(isRelease ? "RECORD-RELEASE" : "RECORD-WRITE"));
        for (RecordTable.Step step : steps) {
            words.add(Bytes.of(step.action().name()));
            words.add(step.key());
            words.add(Numbers.format(step.expected()));
            words.add(step.value());
        }
        return Args.of(words);
    }

    /** Builds the query for {@link RecordTable#changesAfter}. Its reply is an encoded {@link RecordTable.Page}. */
    public static Args changesLine(long after, long bytesMax) {
        return Args.of("MERIDIAN", "RECORD-CHANGES", Long.toString(after), Long.toString(bytesMax));
    }

    /** Builds the command that opens a database or updates its copy. Its reply is a {@link DatabaseStatus}. */
    public static Args openLine(int id, DatabaseCopy copy) {
        return copyLine("DATABASE-OPEN", id, copy);
    }

    /** Like {@link #openLine}, for a later revision. It runs on a full disk, because it may revoke tokens. */
    public static Args updateLine(int id, DatabaseCopy copy) {
        return copyLine("DATABASE-UPDATE", id, copy);
    }

    private static Args copyLine(String name, int id, DatabaseCopy copy) {
        ByteWriter out = new ByteWriter(512);
        copy.writeTo(out);
        return Args.of(List.of(Bytes.of("MERIDIAN"), Bytes.of(name), Numbers.format((long) id), out.toBytes()));
    }

    /** Builds the command that drops a database for good. Its reply is a {@link DatabaseStatus}. */
    public static Args dropLine(int id) {
        return Args.of("MERIDIAN", "DATABASE-DROP", Integer.toString(id));
    }

    /** Like {@link #dropLine}, but the command changes nothing if a client has used the database. */
    public static Args dropIfUnusedLine(int id) {
        return Args.of("MERIDIAN", "DATABASE-DROP", Integer.toString(id), IF_UNUSED);
    }

    /** Builds the query for a {@link DatabaseStatus}. */
    public static Args statusLine(int id) {
        return Args.of("MERIDIAN", "DATABASE-STATUS", Integer.toString(id));
    }

    private static Mutation write(Args args, boolean isRelease) {
        if ((args.count() - 2) % STEP_ARGS != 0) {
            throw Errors.syntax();
        }
        List<RecordTable.Step> steps = new ArrayList<>();
        for (int at = 2; at < args.count(); at += STEP_ARGS) {
            steps.add(new RecordTable.Step(
                    actionAt(args, at), args.bytesAt(at + 1), args.longAt(at + 2), args.bytesAt(at + 3)));
        }
        return (keys, _) -> keys.databaseSteps().changeRecords(steps, isRelease)
                ? Reply.Int.of(keys.records().revision())
                : Reply.NIL;
    }

    private static RecordTable.Action actionAt(Args args, int index) {
        return Arrays.stream(RecordTable.Action.values())
                .filter(action -> args.isWord(index, action.name()))
                .findFirst()
                .orElseThrow(Errors::syntax);
    }

    private static Query changes(Args args) {
        long after = args.longAt(2);
        long bytesMax = args.longAt(3);
        return keys -> {
            ByteWriter out = new ByteWriter(256);
            keys.records().changesAfter(after, bytesMax).writeTo(out);
            return new Reply.Bulk(out.toBytes());
        };
    }

    private static Mutation open(Args args) {
        int id = idAt(args);
        DatabaseCopy copy;
        try {
            copy = DatabaseCopy.readFrom(new ByteReader(args.bytesAt(3)));
        } catch (CorruptBytesException _) {
            throw Errors.syntax();
        }
        if (copy.credentialGeneration() > 0) {
            args.requireLevel(FeatureLevels.LEVEL_4);
        }
        return (keys, _) -> {
            keys.databaseSteps().open(id, copy);
            return DatabaseStatus.of(keys, id).toReply();
        };
    }

    private static Mutation drop(Args args) {
        int id = idAt(args);
        if (args.count() > 3) {
            if (args.count() > 4 || !args.isWord(3, IF_UNUSED)) {
                throw Errors.syntax();
            }
            return (keys, _) -> {
                keys.databaseSteps().dropIfUnused(id);
                return DatabaseStatus.of(keys, id).toReply();
            };
        }
        return (keys, _) -> {
            KeyOwnership before = keys.ownershipOf(id);
            keys.databaseSteps().drop(id);
            return new DatabaseStatus(true, null, before).toReply();
        };
    }

    private static Query status(Args args) {
        int id = idAt(args);
        return keys -> DatabaseStatus.of(keys, id).toReply();
    }

    private static Query list(Args args) {
        int from = Math.clamp(args.longAt(2), 0, DatabaseMap.IDS_MAX);
        return keys -> DatabaseListing.page(keys.databases(), from);
    }

    static int idAt(Args args) {
        long id = args.longAt(2);
        if (id < 0 || id >= DatabaseMap.IDS_MAX || id == OpenDatabases.SYSTEM_ID) {
            throw new CommandException("ERR no database can have the id " + id);
        }
        return (int) id;
    }
}
