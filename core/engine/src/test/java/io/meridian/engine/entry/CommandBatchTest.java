// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A batch that is resent after some of its clients have disconnected. */
final class CommandBatchTest {
    private final EntryWriter entries = new EntryWriter();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1);
    private long index;

    private List<Reply> apply(CommandBatch batch) {
        entries.begin(++index, index);
        entries.add(batch);
        return List.of(state.open(index, entries.finish()).applyNext(batch));
    }

    private static CommandBatch batch(long sequence) {
        CommandBatch batch = new CommandBatch(7, sequence);
        batch.transaction(3, new Transaction(List.of(), List.of()), true);
        Batches.write(batch, 0, 0, Args.of("RPUSH", "q", "a", "b"));
        batch.read(0, 0, keys -> Reply.Int.of(keys.size()));
        Batches.write(batch, 0, 0, Args.of("LPOP", "q"));
        Batches.write(batch, 0, 0, Args.of("SET", "k", "v"));
        return batch;
    }

    private static BitSet positions(int... positions) {
        BitSet set = new BitSet();
        for (int place : positions) {
            set.set(place);
        }
        return set;
    }

    @Test
    void withdrawnWritesDoNothingAndTheOthersAreUnaffected() {
        List<Reply> replies = apply(batch(1).without(positions(3)));

        assertThat(replies).hasSize(5).endsWith(Reply.OK);
        assertThat(replies.get(1)).isEqualTo(Reply.Int.of(2));
        assertThat(replies.get(2)).isEqualTo(Reply.ONE);
        CommandBatch length = new CommandBatch(7, 2);
        Batches.write(length, 0, 0, Args.of("RPUSH", "q", "c"));
        assertThat(apply(length).getLast()).isEqualTo(Reply.Int.of(3));
    }

    /** The leader evicts from the databases that the items name. */
    @Test
    void aReceivedBatchNamesTheDatabasesOfItsWrites() {
        CommandBatch sent = batch(1);
        Batches.write(sent, 5, 2, Args.of("SET", "k", "v"));
        List<CommandBatch.Item> positions = sent.items().stream()
                .map(item -> item.query() == null ? new CommandBatch.Item(0, 0, null) : item)
                .toList();

        CommandBatch received = CommandBatch.received(
                7, 1, Bytes.of(sent.bytes().toArray()), sent.writes(), positions, AllCommands.TABLE);

        assertThat(received.items()).isEqualTo(sent.items());
    }

    @Test
    void anAlreadyAppliedBatchReturnsItsOriginalReplies() {
        List<Reply> replies = apply(batch(1));

        assertThat(apply(batch(1).without(positions(0, 3))))
                .hasSize(5)
                .element(3)
                .isEqualTo(replies.get(3))
                .isEqualTo(Reply.Bulk.of("a"));
    }
}
