// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.function.Consumer;

/** A group that applies one log entry for each command, and moves one database to other groups. */
final class MovingGroup {
    static final long MILLIS = 1_800_000_000_000L;

    final String name;
    final GroupState state;
    private final int database;
    private final Entries entries = new Entries();
    private long revision;

    MovingGroup(String name, GroupState state, int database) {
        this.name = name;
        this.state = state;
        this.database = database;
    }

    Reply write(String... words) {
        return write(database, Args.of(words));
    }

    Reply write(int id, Args line) {
        CommandBatch batch = entries.batch();
        batch.write(id, 0, state.commands().require(line).spec(), line);
        return apply(batch);
    }

    Reply write(Transaction transaction) {
        CommandBatch batch = entries.batch();
        batch.transaction(database, transaction, false);
        return apply(batch);
    }

    private Reply apply(CommandBatch batch) {
        return Entries.apply(state, entries.entry(MILLIS + state.appliedIndex(), batch), batch)
                .getFirst();
    }

    void apply(Section section) {
        EntryWriter writer = new EntryWriter();
        writer.begin(MILLIS + state.appliedIndex(), 1);
        writer.add(section);
        var _ = Entries.apply(state, writer.finish());
    }

    /** Moves a prefix to another group, passes on the bytes of each batch, and returns the new layout. */
    Layout move(Layout from, String prefix, MovingGroup target, Consumer<Bytes> batches) {
        Layout to = from.moved(Bytes.of(prefix), target.name);
        settle(from);
        target.settle(from);
        var _ = step(Step.STAY, from);
        var _ = target.step(Step.EXPECT, from);
        OutboundKeys outbound = state.beginOutboundKeys(database, from, to, target.name);
        while (!outbound.isScanComplete()) {
            batches.accept(target.receive(outbound.takeNext()));
        }
        batches.accept(target.receive(outbound.takeRound(state.epochMillis())));
        var _ = step(Step.LEAVE, to);
        batches.accept(target.receive(outbound.takeRound(state.epochMillis())));
        var _ = target.step(Step.OPEN, to);
        outbound.close();
        settle(to);
        target.settle(to);
        return to;
    }

    private void settle(Layout layout) {
        KeyOwnership now = step(Step.ADOPT, layout);
        while (now.stage() != KeyOwnership.Stage.SETTLED) {
            now = step(Step.SWEEP, layout);
        }
    }

    private KeyOwnership step(Step step, Layout layout) {
        return take(MoveCommands.line(step, name, revision, layout));
    }

    private Bytes receive(OutboundKeys.Batch batch) {
        ByteWriter out = new ByteWriter(64);
        batch.writeTo(out);
        var _ = take(MoveCommands.line(revision, out.toBytes(), true));
        return out.toBytes();
    }

    private KeyOwnership take(Args line) {
        Reply reply = write(database, line);
        assertThat(reply).isInstanceOf(Reply.Bulk.class);
        KeyOwnership now = KeyOwnership.decoded(((Reply.Bulk) reply).bytes());
        revision = now.revision();
        return now;
    }
}
