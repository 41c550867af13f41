// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.DatabaseRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A created database has moved from us/1 to eu/0, on to eu/1, and back to eu/0, whose archive ends with that move. */
final class KnownMovesTest {
    private static final int SHOP = OpenDatabases.SYSTEM_ID + 1;

    private final KnownMoves target =
            ofEntry(SHOP, MoveCommands.line(MoveCommands.Step.OPEN, "eu/0", 1, after("eu/0", "eu/1", "eu/0")));

    private static Layout after(String... targets) {
        Layout layout = Layout.first("us/1");
        for (String group : targets) {
            layout = layout.moved(Bytes.EMPTY, group)
                    .with(new Layout.Fence(layout.main(), 1, 1, 0))
                    .with(new Layout.Fence(group, 1, 1, 0));
        }
        return layout;
    }

    private static KnownMoves ofEntry(int database, Args line) {
        CommandBatch batch = new CommandBatch(1, 1);
        batch.write(database, 0, AllCommands.TABLE.require(line).spec(), line);
        EntryWriter entry = new EntryWriter();
        entry.begin(1_000, 0);
        entry.add(batch);
        KnownMoves moves = new KnownMoves();
        moves.addEntry(entry.finish());
        return moves;
    }

    private static KnownMoves ofRecord(String firstGroup) {
        DatabaseRecord record = DatabaseRecord.newBuilder()
                .setId(SHOP)
                .setFirstGroup(firstGroup)
                .build();
        RecordTable.Step put = new RecordTable.Step(
                RecordTable.Action.PUT, Bytes.of("db/" + SHOP), RecordTable.ABSENT, Bytes.of(record.toByteArray()));
        return ofEntry(OpenDatabases.SYSTEM_ID, CatalogCommands.writeLine(List.of(put), false));
    }

    @Test
    void itsRecordNamesItsFirstGroup() {
        List<KnownMoves> all = List.of(target, ofRecord("us/1"));

        assertThat(target.mayHaveLater(SHOP, Layout.first("us/1"))).isTrue();
        assertThat(KnownMoves.createdIn("us/1", all)).containsExactly(SHOP);
        assertThat(KnownMoves.createdIn("eu/1", all)).isEmpty();
    }

    @Test
    void withoutARecordAnyGroupThatHadItsKeysMayBeTheFirst() {
        assertThat(KnownMoves.createdIn("us/1", List.of(target))).containsExactly(SHOP);
        assertThat(KnownMoves.createdIn("us/0", List.of(target))).isEmpty();
    }
}
