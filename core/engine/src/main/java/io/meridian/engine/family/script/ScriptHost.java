// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.script.FunctionLibraries;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.lua.library.BasicLibrary;
import io.meridian.lua.library.CoroutineLibrary;
import io.meridian.lua.library.Libraries;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.HostFunction;
import io.meridian.lua.runtime.LimitException;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts one after another, each from the same initial state, so that no script sees what another left behind.
 *
 * <p>Not thread-safe. A script's behaviour depends only on its arguments and its execution: time and randomness come
 * from its log entry, and its budget is counted in instructions.
 */
final class ScriptHost {
    /**
     * Limit (transactions): Script: live Lua memory | {MEMORY_MAX:bytes}; a read-only script draws it from the node's
     * memory budget | The script fails, and is rolled back; {@code BUSY} if the node has no room
     *
     * <p>At feature level 1 its garbage counts too. Changing it needs a new feature level.
     */
    private static final long MEMORY_MAX = 64L << 20;

    /** The fixed cost of a command in instructions, excluding its reply. */
    private static final int COMMAND_STEPS = 200;

    /** What a loop around SCAN spends on each round, apart from the call. */
    private static final int SCAN_LOOP_STEPS = 50;

    private static final int ELEMENT_STEPS = ScriptBudget.ELEMENT_STEPS;

    private static final int LOG_LINES_MAX = 10;

    private static final LuaString ERR = LuaString.of("err");
    private static final LuaString KEYS = LuaString.of("KEYS");
    private static final LuaString ARGV = LuaString.of("ARGV");
    private static final LuaString REDIS = LuaString.of("redis");
    private static final LuaString REGISTER = LuaString.of("register_function");
    private static final Bytes NO_NAME = Bytes.EMPTY;

    private static final Reply.Failure NO_ARGUMENT =
            new Reply.Failure("ERR Please specify at least one argument for this redis lib call");
    private static final Reply.Failure NO_STRING =
            new Reply.Failure("ERR Lua redis lib command arguments must be strings or integers");

    private static final Reply.Failure NO_MEMORY =
            FailureKind.BUSY.failure("this node has no memory for the script at the moment; try again");

    private final Lua lua = new Lua();
    private final Libraries libraries;
    private final LuaReplies replies = new LuaReplies(lua);
    private Args line = new Args();
    private @Nullable Execution execution;
    // Set while a library is registering its functions.
    private @Nullable Registration registration;
    private boolean hasRegistered;
    // The feature level whose Redis version the scripts see.
    private int versionLevel = FeatureLevels.LEVEL_4;
    private int database;
    private boolean isResp3;
    private int logLines;
    private long scanStepsLeft;
    private long deletionStepsLeft;
    // The script's remaining steps when its last command ended.
    private long stepsAfterCommand;
    private boolean isBroken;
    // Whether a command failed with an unexpected exception, after which this host is not reused.
    private boolean hasCommandFailed;

    ScriptHost() {
        BasicLibrary.install(lua);
        CoroutineLibrary.install(lua);
        libraries = Libraries.install(lua, () -> running().keys().nowMillis() / 1000.0);
        RedisLibrary.install(lua, this);
        LuaTable unknown = new LuaTable(lua.budget());
        unknown.set("__index", HostFunction.of(ScriptHost::noSuchGlobal));
        unknown.makeReadOnly();
        lua.globals().metatable(unknown);
        // Create the table slots for these names now. Otherwise the first script would be charged for them, and would
        // hit its limit earlier than on a host that has been used before.
        global(KEYS, true);
        global(ARGV, true);
        global(KEYS, null);
        global(ARGV, null);
        redis(REGISTER, true);
        redis(REGISTER, null);
        lua.end();
    }

    private static @Nullable Object noSuchGlobal(Call call) {
        throw call.error("Script attempted to access nonexistent global variable '" + call.string(2) + "'");
    }

    private Execution running() {
        return Objects.requireNonNull(execution, "no script is running");
    }

    /** Runs a script, and returns its reply or the error that stopped it. */
    Reply run(Script script, Execution in, List<Bytes> keys, List<Bytes> args) {
        return run(script.digest(), in, () -> {
            global(KEYS, list(keys));
            global(ARGV, list(args));
            return lua.call(lua.load(script.program()));
        });
    }

    /** Runs a library function, and returns its reply or the error that stopped it. */
    Reply call(Script library, Bytes function, Execution in, List<Bytes> keys, List<Bytes> args) {
        return run(function, in, () -> {
            Registration registration = registered(library);
            return lua.call(registration.callback(function), list(keys), list(args));
        });
    }

    /** The functions that a library registers. Rejects the command if registration fails. */
    List<FunctionLibraries.Function> functionsOf(Script library, Execution in) {
        List<FunctionLibraries.Function> functions = new ArrayList<>();
        Reply reply = run(NO_NAME, in, () -> {
            functions.addAll(registered(library).functions());
            return new @Nullable Object[0];
        });
        if (reply instanceof Reply.Failure rejected) {
            throw new CommandException(Errors.quoting("ERR Error registering functions: ", rejected.bytes(), ""));
        }
        return functions;
    }

    /** Runs a library's top-level code, which may only register functions. */
    private Registration registered(Script library) {
        Registration collector = new Registration();
        registration = collector;
        hasRegistered = true;
        redis(REGISTER, HostFunction.of(collector::register));
        try {
            var _ = lua.call(lua.load(library.program()));
            return collector;
        } finally {
            registration = null;
            redis(REGISTER, null);
        }
    }

    private void redis(LuaString name, @Nullable Object value) {
        changeRedis(redis -> redis.set(name, value));
    }

    private void changeRedis(Consumer<LuaTable> change) {
        LuaTable redis = (LuaTable) Objects.requireNonNull(lua.globals().get(REDIS));
        redis.makeWritable();
        change.accept(redis);
        redis.makeReadOnly();
    }

    /** Code that runs under a script's limits. */
    private interface Body {
        @Nullable
        Object[] run();
    }

    private Reply run(Bytes name, Execution in, Body body) {
        execution = in;
        database = in.keys().number();
        isResp3 = false;
        logLines = 0;
        if (versionLevel != in.keys().featureLevel()) {
            versionLevel = in.keys().featureLevel();
            changeRedis(redis -> RedisLibrary.setVersion(redis, versionLevel));
        }
        // Loading a library uses no keys, and also runs in a group that serves none.
        boolean mayScan = !name.equals(NO_NAME) && in.keys().featureLevel() >= FeatureLevels.LEVEL_5;
        long stepsMax = in.keys().scriptWork().scriptStepsMax();
        scanStepsLeft = mayScan ? in.keys().scriptWork().scanSteps(in.keys().size()) : 0;
        deletionStepsLeft = scanStepsLeft * ScriptBudget.DELETION_FACTOR;
        stepsAfterCommand = stepsMax;
        long stepsWithRefunds = stepsMax + scanStepsLeft + deletionStepsLeft;
        if (in.keys().featureLevel() >= FeatureLevels.LEVEL_2) {
            lua.beginCollecting(stepsMax, MEMORY_MAX);
        } else {
            lua.begin(stepsMax, MEMORY_MAX);
        }
        Reservation memory = in.keys().scriptWork().memory();
        long chargedBefore = memory == null ? 0 : memory.bytes();
        if (memory != null) {
            lua.budget().drawFrom(memory::tryCharge);
        } else {
            lua.budget().announceTo(in.keys()::holdMemory);
        }
        libraries.reset(in.keys().draw(0));
        try {
            @Nullable Object[] results = body.run();
            return replies.toReply(results.length == 0 ? null : results[0], isResp3);
        } catch (LuaError uncaught) {
            return failure(uncaught, name);
        } catch (LimitException limit) {
            return in.keys()
                    .scriptWork()
                    .reachLimit(
                            limit.isOfHost()
                                    ? (memory == null ? EntryBudget.NO_HEAP : NO_MEMORY)
                                    : new Reply.Failure("ERR " + limit.getMessage() + " script: " + name
                                            + (mayScan ? advice(limit, stepsMax) : "")));
        } catch (RuntimeException fault) {
            if (hasCommandFailed) {
                // The command may have left partial changes that nobody must see, so propagate the failure.
                throw fault;
            }
            // An interpreter bug: it is the same on all replicas, and has touched no data.
            isBroken = true;
            return Reply.Failure.internalError(fault);
        } finally {
            execution = null;
            // Release the last command, which may be large; this host may stay idle for days.
            line = new Args();
            long granted = stepsWithRefunds - scanStepsLeft - deletionStepsLeft;
            in.keys().scriptWork().chargeRun(granted - Math.max(0, lua.budget().stepsLeft()), granted);
            var _ = in.keys().holdMemory(-lua.budget().announcedBytes());
            if (memory != null) {
                memory.release(Math.max(0, memory.bytes() - chargedBefore));
            }
            lua.end();
            if (hasRegistered) {
                // The earlier attempt to remove it fails if the script ran out of steps.
                redis(REGISTER, null);
                hasRegistered = false;
            }
            global(KEYS, null);
            global(ARGV, null);
        }
    }

    private void global(LuaString name, @Nullable Object value) {
        LuaTable globals = lua.globals();
        globals.makeWritable();
        globals.set(name, value);
        globals.makeReadOnly();
    }

    private LuaTable list(List<Bytes> args) {
        LuaTable list = new LuaTable(lua.budget(), args.size(), 0);
        for (int i = 0; i < args.size(); i++) {
            Bytes arg = args.get(i);
            lua.budget().allocate(arg.length());
            list.setAt(i + 1, LuaString.wrap(arg.toArray()));
        }
        return list;
    }

    /** Formats an error as Redis does: the message, followed by its source position. */
    private static Reply failure(LuaError uncaught, Bytes name) {
        Object value = uncaught.value();
        Bytes message = switch (value) {
            case LuaTable table when table.get(ERR) instanceof LuaString text -> LuaReplies.truncate(text);
            case LuaString text -> Errors.quoting("ERR ", LuaReplies.truncate(text), "");
            case Double exact -> Bytes.of("ERR " + Numbers.format(exact));
            case null, default -> Bytes.of("ERR unknown error");
        };
        String where = uncaught.chunk().isEmpty() || name.isEmpty()
                ? ""
                : " script: " + name + ", on @" + uncaught.chunk() + ":" + uncaught.line() + ".";
        return Reply.Failure.ofScript(Errors.quoting("", message, where));
    }

    /** Whether this host must be discarded. */
    boolean isBroken() {
        return isBroken;
    }

    /** {@code redis.call}, which raises errors, and {@code redis.pcall}, which returns them. */
    @Nullable
    Object command(Call call, boolean raises) {
        if (registration != null) {
            throw call.error("Script attempted to access nonexistent global variable 'call'");
        }
        long stepsBefore = lua.budget().stepsLeft();
        call.spend(COMMAND_STEPS);
        Reply.Failure rejected = buildCommand(call);
        Reply reply = rejected == null ? run(call) : rejected;
        if (reply.equals(Reply.OK) && commandHas(Flag.SELECTS)) {
            database = (int) line.longAt(1);
        }
        Object value = replies.toLua(reply, isResp3);
        if (rejected == null) {
            refund(reply, stepsBefore);
        }
        stepsAfterCommand = lua.budget().stepsLeft();
        if (raises && reply instanceof Reply.Failure) {
            throw new LuaError(value);
        }
        return value;
    }

    /**
     * Gives back the steps of a command that scans or removes keys, while the script has such steps left. A removal
     * also covers the Lua code that has led to it, which may compare the key with patterns.
     */
    private void refund(Reply reply, long stepsBefore) {
        Bytes name = line.bytesAt(0);
        long stepsLeft = lua.budget().stepsLeft();
        if (name.isWord("SCAN")) {
            long steps = stepsBefore - stepsLeft + SCAN_LOOP_STEPS;
            if (steps <= scanStepsLeft) {
                scanStepsLeft -= steps;
                lua.budget().grant(steps);
            }
        } else if ((name.isWord("DEL") || name.isWord("UNLINK")) && reply instanceof Reply.Int(long removed)) {
            long steps = Math.clamp(
                    stepsAfterCommand - stepsLeft,
                    0,
                    Math.min(deletionStepsLeft, removed * ScriptBudget.DELETION_STEPS_PER_KEY));
            deletionStepsLeft -= steps;
            lua.budget().grant(steps);
        }
    }

    /** Runs the current command, and charges the script for its work units. */
    private Reply run(Call call) {
        Execution in = running();
        long before = in.workUnits();
        Reply reply;
        try {
            reply = in.call(database, line);
        } catch (RuntimeException broken) {
            hasCommandFailed = true;
            throw broken;
        }
        call.spend((in.workUnits() - before) * ELEMENT_STEPS);
        return reply;
    }

    /** Builds a command from the call's arguments. Returns an error if they are invalid, and null otherwise. */
    Reply.@Nullable Failure buildCommand(Call call) {
        if (call.count() == 0) {
            return NO_ARGUMENT;
        }
        int length = 0;
        byte[][] args = new byte[call.count()][];
        for (int i = 0; i < args.length; i++) {
            Object value = call.value(i + 1);
            switch (value) {
                case LuaString string -> args[i] = string.bytes();
                case Double exact -> {
                    lua.budget().spendFormatting(exact);
                    // Adding 0.0 turns -0 into 0.
                    args[i] = Numbers.format(exact + 0.0).getBytes(StandardCharsets.ISO_8859_1);
                }
                case null, default -> {
                    return NO_STRING;
                }
            }
            length += args[i].length;
            // An argument that starts like a number may be parsed as one.
            if (args[i].length > 0 && (args[i][0] & 0xFF) <= '9') {
                lua.budget().spendParsing(args[i].length);
            }
        }
        call.spend((long) ELEMENT_STEPS * args.length);
        call.allocate(length);
        // Each command gets a new array, because replies may keep slices of it.
        byte[] joined = new byte[length];
        line.begin(joined);
        line.markFromScript();
        int at = 0;
        for (byte[] arg : args) {
            System.arraycopy(arg, 0, joined, at, arg.length);
            line.add(at, at + arg.length);
            at += arg.length;
        }
        return null;
    }

    /** The command that {@link #buildCommand} built last; empty if its name is unknown. */
    Optional<Spec> command() {
        return running().specOf(line);
    }

    /** Whether the script's caller is permitted to run that command. */
    boolean mayRun(Spec command) {
        return running().denial(command, line).isEmpty();
    }

    private boolean commandHas(Flag flag) {
        return running().specOf(line).filter(spec -> spec.has(flag)).isPresent();
    }

    /** Whether the script may write another log line; each run gets only a few. */
    boolean mayLog() {
        return ++logLines <= LOG_LINES_MAX;
    }

    /** Selects RESP3 or RESP2 for the replies of later {@code redis.call}s. */
    void resp3(boolean isEnabled) {
        isResp3 = isEnabled;
    }

    /** Names the limit that has stopped the script. */
    private String advice(LimitException limit, long stepsMax) {
        if (String.valueOf(limit.getMessage()).endsWith("memory")) {
            return ". Limit: " + MEMORY_MAX + " bytes, which cannot be raised";
        }
        return lua.budget().stepsLeft() >= 0
                ? ""
                : ". Limit: " + stepsMax + " steps"
                        + (stepsMax < ScriptBudget.SCRIPT_STEPS_MAX ? ScriptBudget.RAISED_BY : "");
    }
}
