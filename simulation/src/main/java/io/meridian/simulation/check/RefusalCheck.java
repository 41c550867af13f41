// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends a group's state the commands that it must refuse: those of a node that has missed a move, a restore or a
 * deletion, and those of a mover that has been replaced. No such command has to arrive at the right moment.
 *
 * @param state is changed, so the caller must discard it
 */
record RefusalCheck(String group, GroupState state) {
    private static final List<String> KEYS = List.of("orders", Database.PREFIX + "orders", Database.OTHER_PREFIX + "x");
    private static final List<String> OF_A_KEY = List.of(
            "GET %s",
            "EXISTS %s",
            "LRANGE %s 0 -1",
            "PTTL %s",
            "SET %s x",
            "RPUSH %s x",
            "DEL %s",
            "PEXPIRE %s 1",
            "EVAL return(redis.call('TYPE','%s')) 0",
            "EVAL_RO return(redis.call('TYPE','%s')) 0");
    private static final List<String> OF_A_DATABASE = List.of("KEYS *", "SCAN 0", "RANDOMKEY", "FLUSHDB");

    void requireAll() {
        OpenDatabases databases = state.view(0, 0, 0, 0).databases();
        databases.dropped().stream().forEach(deleted -> requireClosed(deleted, Invariant.REVOCATIONS));
        databases.forEach((_, id) -> {
            if (state.parts().get(RestoreLocks.class).of(id).isHeld()) {
                requireClosed(id, Invariant.RESTORES);
            }
        });
        state.ownerships().forEach((database, ownership) -> {
            KEYS.stream()
                    .filter(key -> !ownership.serves(Bytes.of(key)))
                    .flatMap(RefusalCheck::linesOf)
                    .forEach(line -> require(database, line, Invariant.ONE_OWNER));
            outdatedSteps(ownership).forEach(line -> require(database, line, Invariant.ONE_OWNER));
        });
    }

    private void requireClosed(int database, Invariant invariant) {
        Stream.concat(linesOf(KEYS.getFirst()), OF_A_DATABASE.stream().map(RefusalCheck::parse))
                .forEach(line -> require(database, line, invariant));
    }

    private static Stream<Args> linesOf(String key) {
        return OF_A_KEY.stream().map(line -> parse(line.formatted(key)));
    }

    private static Args parse(String line) {
        return Args.of(line.split(" ", -1));
    }

    private Stream<Args> outdatedSteps(KeyOwnership ownership) {
        long revision = ownership.revision() - 1;
        return Stream.concat(
                Stream.of(Step.STAY, Step.LEAVE, Step.EXPECT, Step.OPEN)
                        .map(step -> MoveCommands.line(step, group, revision, ownership.next())),
                Stream.of(MoveCommands.line(revision, Bytes.EMPTY, false)));
    }

    private void require(int database, Args line, Invariant invariant) {
        Reply reply = state.commands().require(line) instanceof Command.Read read
                ? read.parser().parse(line).answer(state.view(database, 0, state.epochMillis(), 0))
                : apply(database, line);
        if (!(reply instanceof Reply.Failure)) {
            throw invariant.violated("group %s must refuse %s in database %d, but answers %s; it has %s"
                    .formatted(group, line, database, reply, state.ownerships().get(database)));
        }
    }

    private Reply apply(int database, Args line) {
        long index = state.appliedIndex() + 1;
        CommandBatch batch = new CommandBatch(1, index);
        batch.write(database, 0, state.commands().require(line).spec(), line);
        EntryWriter entry = new EntryWriter();
        entry.begin(state.epochMillis(), index);
        entry.add(batch);
        return state.open(index, entry.finish())
                .applyNextWithOutcomes()
                .getFirst()
                .reply();
    }
}
