// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.ScriptIntent;
import io.meridian.engine.command.Spec;
import io.meridian.engine.report.CallRecorder;
import io.meridian.lua.runtime.LuaString;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A script or function that has been resolved and is about to run.
 *
 * @param script the script, or the function's library
 * @param function the function's name; empty for a script
 */
record Invocation(Execution execution, Script script, Optional<Bytes> function, ScriptFlags flags)
        implements ScriptIntent {
    /** An upper bound on the length of a command name. */
    private static final int NAME_BYTES_MAX = 32;

    /**
     * A subcommand is named by two literals, which cannot be paired up statically. This container has subcommands that
     * add data.
     */
    private static final String GROWING_CONTAINER = "XGROUP";

    /** Matches a use of redis.call or redis.pcall whose command is not a plain literal, and so could be any command. */
    private static final Pattern COMPUTED_CALL =
            Pattern.compile("[.'\"]\\s*+p?call\\b(?!\\s*+\\(\\s*+['\"][\\w.]++['\"]\\s*+[,)])");

    static Invocation of(Execution execution, Script script) {
        return new Invocation(execution, script, Optional.empty(), script.flags());
    }

    /**
     * The write that runs a script.
     *
     * @param lookup resolves the script without side effects, and rejects the command if it is unknown
     */
    static Command.Procedure procedure(Function<Execution, Invocation> lookup, ScriptCommands.ScriptArgs arguments) {
        return new Command.Procedure() {
            @Override
            public Reply in(Execution execution) {
                Invocation found = lookup.apply(execution);
                if (found.function.isEmpty()) {
                    execution.scripts().use(found.script.digest(), found.script.text());
                }
                return found.run(arguments, false);
            }

            @Override
            public Optional<ScriptIntent> scriptIn(Execution execution) {
                try {
                    return Optional.of(lookup.apply(execution));
                } catch (CommandException unknown) {
                    // The command reports this error itself when it runs.
                    return Optional.empty();
                }
            }
        };
    }

    /** Runs the script for one of the _RO commands. */
    Reply runReadOnly(ScriptCommands.ScriptArgs arguments) {
        if (flags.hasShebang() && !flags.noWrites()) {
            throw new CommandException(ScriptCommands.MAY_WRITE);
        }
        return run(
                arguments,
                function.isEmpty() && execution.scripts().find(script.digest()).isEmpty());
    }

    private Reply run(ScriptCommands.ScriptArgs arguments, boolean isUncached) {
        if (arguments.request().isEmpty()) {
            return run(arguments);
        }
        CallRecorder calls = new CallRecorder(arguments.request().get());
        execution.observe(calls);
        Reply reply = run(arguments);
        return calls.reportWith(reply, isUncached);
    }

    private Reply run(ScriptCommands.ScriptArgs arguments) {
        execution.admit(this);
        execution.limitTo(arguments.rights(), flags.onlyKeys() ? Optional.of(arguments.keys()) : Optional.empty());
        Execution in = flags.noWrites() ? execution.readOnly() : execution;
        return execution.amongOtherDatabases(() -> ScriptCommands.withHost(host -> function.isEmpty()
                ? host.run(script, in, arguments.keys(), arguments.argv())
                : host.call(script, function.get(), in, arguments.keys(), arguments.argv())));
    }

    @Override
    public boolean needsFreeMemory() {
        return flags.hasShebang() && !flags.noWrites() && !flags.allowsOom();
    }

    @Override
    public long textBytes() {
        return script.text().length();
    }

    @Override
    public boolean allowsOom() {
        return flags.allowsOom();
    }

    @Override
    public boolean mayAddData() {
        if (flags.noWrites()) {
            return false;
        }
        execution.keys().scriptWork().charge(script.program().tokens());
        return script.program().hasLiteral(this::namesGrowingCommand)
                || COMPUTED_CALL.matcher(script.text().toString()).find();
    }

    private boolean namesGrowingCommand(LuaString literal) {
        if (literal.length() > NAME_BYTES_MAX) {
            return false;
        }
        Bytes name = Bytes.of(literal.bytes());
        return name.isWord(GROWING_CONTAINER)
                || execution
                        .specOf(Args.of(List.of(name)))
                        .filter(Spec::mayAddData)
                        .isPresent();
    }
}
