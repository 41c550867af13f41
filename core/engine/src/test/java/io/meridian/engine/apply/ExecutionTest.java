// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static io.meridian.engine.command.Family.GENERIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.NextVersion;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Commands behave the same inside a transaction or script as on their own. */
class ExecutionTest {
    /** {@code RUN command command ...} runs each comma-separated command line, as a transaction does. */
    private static final Command RUN =
            GENERIC.write("RUN", -2, KeySpec.NONE, "1.0.0", args -> procedure(args, Execution::run));

    /** The same for unparsed command lines, as a script issues them. */
    private static final Command CALL =
            GENERIC.write("CALL", -2, KeySpec.NONE, "1.0.0", args -> procedure(args, Execution::call));

    private static final Reply UNKNOWN = new Reply.Failure("ERR Unknown Redis command called from script");
    private static final Reply WRONG_ARITY =
            new Reply.Failure("ERR Wrong number of args calling Redis command from script");

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(with(AllCommands.TABLE), 1, 2);

    /** Adds {@code OPTIONS [COUNT number] [LOUD]}; only the next version knows LOUD. */
    private static CommandTable with(CommandTable table) {
        List<Command> rows = new ArrayList<>(table.commands());
        rows.add(RUN);
        rows.add(CALL);
        rows.add(GENERIC.write("OPTIONS", -1, KeySpec.NONE, "1.0.0", args -> options(args, table)));
        return new CommandTable(rows, table.levels(), table.values(), AllCommands.PARTS);
    }

    private static Command.Mutation options(Args args, CommandTable table) {
        ArgReader options = new ArgReader(args, 1);
        while (options.hasNext()) {
            if (options.take("COUNT", 1)) {
                var _ = options.nextLong();
            } else if (table == NextVersion.TABLE && options.take("LOUD")) {
                options.needs(NextVersion.LEVEL);
            } else {
                throw Errors.syntax();
            }
        }
        return (_, _) -> Reply.OK;
    }

    private interface Way {
        Reply run(Execution execution, int number, Args line);
    }

    private static Command.Procedure procedure(Args args, Way way) {
        List<Args> lines = args.bytesFrom(1).stream()
                .map(line -> Args.of(line.toString().split(",")))
                .toList();
        return execution -> new Reply.Array(
                lines.stream().map(line -> way.run(execution, 0, line)).toList());
    }

    @Test
    void eachCommandSeesEarlierWrites() {
        assertThat(run("RUN", "APPEND,s,ab", "STRLEN,s", "HSET,s,f,v", "DEL,s", "HSET,s,f,v"))
                .containsExactly(Reply.Int.of(2), Reply.Int.of(2), Errors.WRONG_TYPE, Reply.Int.of(1), Reply.Int.of(1));
    }

    @Test
    void fullMemoryRejectsTheSameCommandsAsStandalone() {
        apply(state, entries.entry(10, entries.batch("SET k v")));

        List<Reply> replies = replies(
                apply(state, entries.full(with(AllCommands.TABLE), 11, batch("RUN", "SET,k,other", "GET,k", "DEL,k"))));

        assertThat(replies).hasSize(3);
        assertThat(replies.getFirst()).isEqualTo(Errors.OUT_OF_MEMORY);
        assertThat(replies.getLast()).isEqualTo(Reply.Int.of(1));
    }

    /** An error that only this version returns would make the replicas diverge. */
    @Test
    void anUnknownCommandStopsTheReplica() {
        assertThatThrownBy(() -> run("RUN", "GET,k", "NOSUCH,k")).isInstanceOf(NewerVersionException.class);
    }

    /** The texts are Redis' replies to the same calls through {@code redis.pcall}. */
    @Test
    void aScriptGetsRedisErrorsForInvalidCommands() {
        assertThat(run("CALL", "NOSUCH,k", "CLIENT,NOSUCH", "client|id")).containsOnly(UNKNOWN);
        assertThat(run("CALL", "GET", "GET,a,b", "CLIENT", "CLIENT,ID,x")).containsOnly(WRONG_ARITY);
        assertThat(run("CALL", "CLIENT,ID", "EXEC")).containsOnly(Execution.NOT_ALLOWED);
        assertThat(run("CALL", "INCRBY,k,x", "SET,k,v,NO", "PING,a,b", "SET,k,v", "LLEN,k"))
                .containsExactly(
                        Errors.NOT_AN_INTEGER,
                        Errors.SYNTAX,
                        new Reply.Failure("ERR wrong number of arguments for 'ping' command"),
                        Reply.OK,
                        Errors.WRONG_TYPE);
    }

    @Test
    void aScriptMayCallLocalCommandsThatNeedNoSession() {
        assertThat(run("CALL", "PING", "ECHO,x", "TIME"))
                .containsExactly(
                        Reply.PONG,
                        Reply.Bulk.of("x"),
                        new Reply.Array(List.of(Reply.Bulk.of("0"), Reply.Bulk.of("10000"))));
    }

    /** A script may store a reply, so a reply that differs by version would make the replicas diverge. */
    @Test
    void everyVersionGivesAScriptTheSameReplies() {
        GroupState newer = GroupState.initialized(with(NextVersion.TABLE), 1, 2);
        Bytes entry = entries.entry(
                10,
                batch(
                        "CALL",
                        "PUT,k,v",
                        "GETSET,k,v,LOUD",
                        "OPTIONS,LOUD",
                        "OPTIONS,LOUD,COUNT,x",
                        "OPTIONS,COUNT,x,LOUD",
                        "GETSET,k,v"));

        List<Reply> replies = apply(state, entry);

        assertThat(apply(newer, entry)).isEqualTo(replies);
        assertThat(newer.digest()).isEqualTo(state.digest());
        assertThat(replies(replies))
                .containsExactly(UNKNOWN, WRONG_ARITY, Errors.SYNTAX, Errors.SYNTAX, Errors.NOT_AN_INTEGER, Reply.NIL);
    }

    @Test
    void aReadOnlyProcedureRunsOnAnyView() {
        apply(state, entries.entry(10, entries.batch("SET k v")));
        long version = state.keys().version();
        Execution reading = new ReadExecution(AllCommands.TABLE, state.view(0, 0, 10, 0));

        assertThat(reading.run(0, Args.of("GET", "k"))).isEqualTo(Reply.Bulk.of("v"));
        assertThat(reading.run(1, Args.of("GET", "k"))).isEqualTo(Reply.NIL);
        assertThat(reading.call(0, Args.of("STRLEN", "k"))).isEqualTo(Reply.Int.of(1));
        assertThat(reading.call(0, Args.of("DEL", "k")))
                .isEqualTo(new Reply.Failure("ERR Write commands are not allowed from read-only scripts."));
        assertThat(run("RUN", "GET,k", "STRLEN,k")).containsExactly(Reply.Bulk.of("v"), Reply.Int.of(1));
        assertThat(state.keys().version()).as("reads change nothing").isEqualTo(version);
    }

    private List<Reply> run(String way, String... lines) {
        return replies(apply(state, entries.entry(10, batch(way, lines))));
    }

    private static List<Reply> replies(List<Reply> all) {
        return ((Reply.Array) all.getFirst()).items();
    }

    private CommandBatch batch(String command, String... lines) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(Arrays.asList(lines));
        CommandBatch batch = entries.batch();
        Batches.write(batch, 0, 0, Args.of(words.toArray(String[]::new)));
        return batch;
    }
}
