// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import java.util.BitSet;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** An item kind that only a newer version knows must never be mistaken for another kind. */
final class ItemReaderTest {
    private final EntryWriter entries = new EntryWriter();
    private final CommandBatch newer = new CommandBatch(7, 1);

    ItemReaderTest() {
        Batches.write(newer, 0, 0, Args.of("SET", "k", "v"));
        newer.bytes().array()[0] = 99;
        entries.begin(1, 1);
    }

    @Test
    void theApplierRefusesAnUnknownKind() {
        entries.add(newer);
        GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 1);

        assertRefused(() -> state.open(1, entries.finish()).applyNext(null));
    }

    @Test
    void aLeaderRejectsAnUnknownKindFromAnotherNode() {
        Bytes sent = Bytes.of(newer.bytes().toArray());

        assertRefused(() -> CommandBatch.received(7, 1, sent, 1, newer.items(), AllCommands.TABLE));
    }

    @Test
    void anUnknownKindIsNotReencodedWhenMemoryIsFull() {
        assertRefused(() -> entries.addRefused(newer, AllCommands.TABLE, _ -> true));
    }

    @Test
    void anUnknownKindIsNotSkipped() {
        assertRefused(() -> newer.without(new BitSet()));
    }

    @Test
    void anUnknownKindIsNotDisplayed() {
        assertRefused(() -> newer.lines(UnaryOperator.identity()).at(0, "EXEC"));
    }

    private static void assertRefused(ThrowingCallable reading) {
        assertThatThrownBy(reading)
                .isInstanceOf(NewerVersionException.class)
                .hasMessageStartingWith("an item of kind 99 is unknown");
    }
}
