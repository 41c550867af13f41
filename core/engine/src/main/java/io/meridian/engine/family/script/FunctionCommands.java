// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import static io.meridian.engine.command.Family.SCRIPTING;
import static io.meridian.engine.command.Flag.ALLOW_BUSY;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.HIDES_READ_WRITE;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.NONE;
import static io.meridian.engine.command.KeySpec.counted;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Procedure;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Replay;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.script.FunctionLibraries;
import io.meridian.engine.script.FunctionLibraries.Function;
import io.meridian.engine.script.FunctionLibraries.Library;
import io.meridian.engine.script.ScriptBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** FUNCTION, FCALL and FCALL_RO. Function libraries persist until they are deleted. */
public final class FunctionCommands {
    private static final Reply.Failure BAD_KEY_COUNT = new Reply.Failure("ERR Bad number of keys provided");
    private static final Reply.Failure NOT_FOUND = new Reply.Failure("ERR Function not found");
    private static final Reply.Failure WRONG_CHECKSUM =
            new Reply.Failure("ERR DUMP payload version or checksum are wrong");
    private static final Reply.Failure NO_LIBRARIES = new Reply.Failure("ERR given type is not a function");

    private static final int DUMP_VERSION = 12;

    private FunctionCommands() {}

    /**
     * The command table rows.
     *
     * @param table the complete table, which read-only functions use to resolve the commands that they call
     */
    public static List<Command> commands(Supplier<CommandTable> table) {
        return List.of(
                SCRIPTING.write(
                        "FCALL", -3, counted(2, RW, ACCESS, UPDATE), "7.0.0", args -> call(args), ScriptCommands.RUNS),
                SCRIPTING.read(
                        "FCALL_RO",
                        -3,
                        counted(2, RO, ACCESS),
                        "7.0.0",
                        args -> callRo(args, table),
                        ScriptCommands.READS),
                SCRIPTING.container("FUNCTION", "7.0.0"),
                SCRIPTING
                        .write("FUNCTION|LOAD", -3, NONE, "7.0.0", FunctionCommands::load, DENYOOM, NOSCRIPT, AUDITED)
                        .onReplay(Replay.REPLAYED)
                        .withRequestPolicy(RequestPolicy.ALL_SAME),
                SCRIPTING
                        .write(
                                "FUNCTION|DELETE",
                                3,
                                NONE,
                                "7.0.0",
                                FunctionCommands::delete,
                                NOSCRIPT,
                                REMOVES,
                                AUDITED)
                        .onReplay(Replay.REPLAYED)
                        .withRequestPolicy(RequestPolicy.ALL_SAME),
                SCRIPTING
                        .write("FUNCTION|FLUSH", -2, NONE, "7.0.0", FunctionCommands::flush, NOSCRIPT, REMOVES, AUDITED)
                        .onReplay(Replay.BARRIER)
                        .withRequestPolicy(RequestPolicy.ALL_SAME),
                SCRIPTING
                        .write(
                                "FUNCTION|RESTORE",
                                -3,
                                NONE,
                                "7.0.0",
                                FunctionCommands::restore,
                                DENYOOM,
                                NOSCRIPT,
                                AUDITED)
                        .onReplay(Replay.BARRIER)
                        .withRequestPolicy(RequestPolicy.ALL_SAME),
                SCRIPTING.read(
                        "FUNCTION|DUMP", 2, NONE, "7.0.0", _ -> FunctionCommands::dump, NOSCRIPT, HIDES_READ_WRITE),
                SCRIPTING.read("FUNCTION|LIST", -2, NONE, "7.0.0", FunctionCommands::list, NOSCRIPT, HIDES_READ_WRITE),
                SCRIPTING.read(
                        "FUNCTION|STATS",
                        2,
                        NONE,
                        "7.0.0",
                        _ -> FunctionCommands::statistics,
                        NOSCRIPT,
                        ALLOW_BUSY,
                        HIDES_READ_WRITE),
                SCRIPTING.local("FUNCTION|KILL", 2, "7.0.0", _ -> _ -> ScriptCommands.NOT_BUSY, NOSCRIPT, ALLOW_BUSY),
                SCRIPTING.local("FUNCTION|HELP", 2, "7.0.0", _ -> _ -> help(), LOADING, STALE));
    }

    private static Procedure call(Args args) {
        Bytes name = args.bytesAt(1);
        ScriptCommands.ScriptArgs reader = ScriptCommands.ScriptArgs.of(args, BAD_KEY_COUNT);
        return Invocation.procedure(execution -> find(execution, name, false), reader);
    }

    private static Query callRo(Args args, Supplier<CommandTable> table) {
        Bytes name = args.bytesAt(1);
        ScriptCommands.ScriptArgs reader = ScriptCommands.ScriptArgs.of(args, BAD_KEY_COUNT);
        return ScriptCommands.readOnlyQuery(execution -> find(execution, name, true), reader, table);
    }

    private static Invocation find(Execution execution, Bytes name, boolean mustBeReadOnly) {
        Library library =
                execution.scripts().libraries().owner(name).orElseThrow(() -> new CommandException(NOT_FOUND));
        Function function = library.functions().stream()
                .filter(one -> FunctionLibraries.isNamed(one, name))
                .findFirst()
                .orElseThrow();
        ScriptFlags flags = ScriptFlags.ofFunction(function.flags());
        if (mustBeReadOnly && !flags.noWrites()) {
            throw new CommandException(ScriptCommands.MAY_WRITE);
        }
        Script script =
                ScriptCommands.COMPILED.ofLibrary(execution.keys().scriptWork(), library.digest(), library.code());
        return new Invocation(execution, script, Optional.of(function.name()), flags);
    }

    private static Procedure load(Args args) {
        ArgReader reader = new ArgReader(args, 2);
        boolean replaces = false;
        while (reader.remaining() > 1) {
            if (!reader.take("REPLACE")) {
                throw new CommandException(Errors.quoting("ERR Unknown option given: ", reader.next(), ""));
            }
            replaces = true;
        }
        Bytes code = Script.checked(reader.next());
        boolean mayReplace = replaces;
        return execution -> {
            Library library = library(execution, code);
            execution.scripts().libraries().add(library, mayReplace);
            return new Reply.Bulk(library.name());
        };
    }

    private static Library library(Execution execution, Bytes given) {
        Bytes code = Script.checked(given).copy();
        Bytes name = LibraryHeader.of(code, execution.keys().featureLevel()).name();
        Bytes digest = Script.libraryDigestOf(code);
        ScriptBudget work = execution.keys().scriptWork();
        Script script = ScriptCommands.COMPILED.ofLibrary(work, digest, code);
        long before = work.steps();
        List<Function> functions = execution.amongOtherDatabases(
                () -> ScriptCommands.withHost(host -> host.functionsOf(script, execution.readOnly())));
        if (functions.isEmpty()) {
            throw new CommandException("ERR No functions registered");
        }
        return new Library(name, code, digest, functions, script.steps() + work.steps() - before);
    }

    private static Procedure delete(Args args) {
        Bytes name = args.bytesAt(2);
        return execution -> {
            if (!execution.scripts().libraries().remove(name)) {
                throw new CommandException("ERR Library not found");
            }
            return Reply.OK;
        };
    }

    private static Procedure flush(Args args) {
        if (args.count() > 3) {
            throw Errors.subcommandSyntax(args);
        }
        if (args.count() == 3 && !args.isWord(2, "SYNC") && !args.isWord(2, "ASYNC")) {
            throw new CommandException("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        }
        return execution -> {
            execution.scripts().libraries().clear();
            return Reply.OK;
        };
    }

    private static Reply dump(KeyspaceView keys) {
        ByteWriter out = new ByteWriter(64);
        RdbWriter code = new RdbWriter(out);
        for (Library library : keys.scripts().libraries().all()) {
            out.u8(RdbFile.LIBRARY);
            code.string(library.code());
        }
        Payload.seal(out, DUMP_VERSION);
        return new Reply.Bulk(out.toBytes());
    }

    /** FUNCTION RESTORE. Libraries are decoded one at a time, so that each is charged for before the next is read. */
    private static Procedure restore(Args args) {
        Bytes payload = args.bytesAt(2);
        if (payload.length() > FunctionLibraries.BYTES_MAX) {
            throw new CommandException(FunctionLibraries.FULL);
        }
        if (args.count() > 4) {
            throw Errors.subcommandSyntax(args);
        }
        boolean replaces = args.count() == 4 && args.isWord(3, "REPLACE");
        boolean flushes = args.count() == 4 && args.isWord(3, "FLUSH");
        if (args.count() == 4 && !replaces && !flushes && !args.isWord(3, "APPEND")) {
            throw new CommandException(
                    "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        }
        return execution -> {
            Bytes content = Payload.open(payload).orElseThrow(() -> new CommandException(WRONG_CHECKSUM));
            FunctionLibraries libraries = execution.scripts().libraries();
            FunctionLibraries changed = flushes ? FunctionLibraries.scratch() : libraries.copy();
            ByteReader in = new ByteReader(content);
            RdbReader strings = new RdbReader(in, FunctionCommands::checkExpanded);
            while (!in.isAtEnd()) {
                Library library = library(execution, nextCode(in, strings));
                if (!replaces && changed.has(library.name())) {
                    // Redis omits the quotes here that it uses in FUNCTION LOAD's error.
                    throw new CommandException(Errors.quoting("ERR Library ", library.name(), " already exists"));
                }
                changed.add(library, replaces);
            }
            libraries.replaceWith(changed);
            return Reply.OK;
        };
    }

    /** Rejects code that is too large once decompressed; a short payload can hold large libraries. */
    private static void checkExpanded(long bytes) {
        if (bytes > FunctionLibraries.BYTES_MAX) {
            throw new CommandException(FunctionLibraries.FULL);
        }
    }

    private static Bytes nextCode(ByteReader in, RdbReader strings) {
        try {
            if (in.u8() != RdbFile.LIBRARY) {
                throw new CommandException(NO_LIBRARIES);
            }
            return strings.string();
        } catch (CorruptBytesException _) {
            throw new CommandException("ERR Failed loading library data");
        }
    }

    private static Query list(Args args) {
        ArgReader reader = new ArgReader(args, 2);
        Recomputed<Glob> named = null;
        boolean hasCode = false;
        while (reader.hasNext()) {
            if (!hasCode && reader.take("WITHCODE")) {
                hasCode = true;
            } else if (named == null && reader.take("LIBRARYNAME")) {
                if (!reader.hasNext()) {
                    throw new CommandException("ERR library name argument was not given");
                }
                named = Glob.ofArgument(reader.next());
            } else {
                throw new CommandException(Errors.quoting("ERR Unknown argument ", reader.next(), ""));
            }
        }
        Optional<Recomputed<Glob>> pattern = Optional.ofNullable(named);
        boolean withCode = hasCode;
        return keys -> new Reply.Array(keys.scripts().libraries().all().stream()
                .filter(library -> pattern.isEmpty()
                        || pattern.get().get(keys::expectParsed).matches(library.name()))
                .map(library -> describe(library, withCode))
                .toList());
    }

    private static Reply describe(Library library, boolean hasCode) {
        List<Reply> pairs = new ArrayList<>(List.of(
                Reply.Bulk.of("library_name"),
                new Reply.Bulk(library.name()),
                Reply.Bulk.of("engine"),
                Reply.Bulk.of("LUA"),
                Reply.Bulk.of("functions"),
                new Reply.Array(library.functions().stream()
                        .map(FunctionCommands::describe)
                        .toList())));
        if (hasCode) {
            pairs.add(Reply.Bulk.of("library_code"));
            pairs.add(new Reply.Bulk(library.code()));
        }
        return new Reply.Pairs(pairs);
    }

    private static Reply describe(Function function) {
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("name"),
                new Reply.Bulk(function.name()),
                Reply.Bulk.of("description"),
                function.description().<Reply>map(Reply.Bulk::new).orElse(Reply.NIL),
                Reply.Bulk.of("flags"),
                new Reply.Members(function.flags().stream()
                        .<Reply>map(flag -> new Reply.Status(flag.toString()))
                        .toList())));
    }

    private static Reply statistics(KeyspaceView keys) {
        FunctionLibraries libraries = keys.scripts().libraries();
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("running_script"),
                Reply.NIL,
                Reply.Bulk.of("engines"),
                new Reply.Pairs(List.of(
                        Reply.Bulk.of("LUA"),
                        new Reply.Pairs(List.of(
                                Reply.Bulk.of("libraries_count"),
                                Reply.Int.of(libraries.all().size()),
                                Reply.Bulk.of("functions_count"),
                                Reply.Int.of(libraries.functions())))))));
    }

    private static Reply help() {
        return Help.of(
                "FUNCTION",
                "DELETE <library>",
                "    Delete a library and its functions.",
                "DUMP",
                "    Serialize all libraries into a payload for RESTORE.",
                "FLUSH [ASYNC|SYNC]",
                "    Delete all libraries.",
                "KILL",
                "    Always fails with NOTBUSY: a function stops at its own limits.",
                "LIST [LIBRARYNAME <pattern>] [WITHCODE]",
                "    List the libraries and their functions.",
                "LOAD [REPLACE] <code>",
                "    Load a library. REPLACE overwrites one of the same name.",
                "RESTORE <payload> [FLUSH|APPEND|REPLACE]",
                "    Load the libraries in a payload: after deleting all others, in addition to "
                        + "them, or overwriting by name.",
                "STATS",
                "    Return the number of libraries and functions.");
    }
}
