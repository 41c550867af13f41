// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.Layout;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Recovery;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The latest moves that any restore of one group can contain. Each region is restored with its own options, so the
 * others must allow for all of them. Not thread-safe.
 */
final class KnownMoves {
    private final Map<Integer, Long> generations = new HashMap<>();
    private final Map<Integer, String> firstGroups = new HashMap<>();
    private final BitSet dropped = new BitSet();
    private final ItemReader items = new ItemReader();

    private KnownMoves() {}

    static KnownMoves read(GroupFiles files) throws IOException {
        KnownMoves moves = new KnownMoves();
        Recovery.scanEnds(files, AllCommands.TABLE, moves::addHeader, moves::addEntry);
        return moves;
    }

    /** Whether the group may be restored with a layout of a database that is later than this one. */
    boolean mayHaveLater(int database, Layout layout) {
        // A deletion erases the moves that an earlier restore point still has.
        return dropped.get(database) || generations.getOrDefault(database, 0L) > layout.generation();
    }

    /** The created databases that started in another group, as far as this one shows that. */
    List<Integer> createdIn(String group) {
        return firstGroups.entrySet().stream()
                .filter(first -> DatabaseIds.isCreated(first.getKey())
                        && first.getValue().equals(group))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void addHeader(GroupState state) {
        state.ownerships().forEach((database, ownership) -> add(database, ownership.layout()));
        ManagedContents managed = ManagedContents.of(state);
        dropped.or(managed.dropped());
        managed.records().forEach((database, record) -> firstGroups.put(database, record.getFirstGroup()));
    }

    private void addEntry(Bytes entry) {
        for (Section section : EntryReader.open(entry).sections()) {
            if (section instanceof Section.Writes batch) {
                for (ByteReader in = new ByteReader(batch.bytes()); in.remaining() > 0; ) {
                    if (items.next(in) instanceof ItemReader.Line line && isStep(line.args())) {
                        addStep(items.database(), line.args());
                    }
                }
            }
        }
    }

    private static boolean isStep(Args line) {
        return line.count() == 6 && line.isWord(0, "MERIDIAN") && line.isWord(1, "MOVE");
    }

    private void addStep(int database, Args step) {
        Layout layout = Layout.decoded(step.bytesAt(5));
        if (step.isWord(2, Step.OPEN.name()) || step.isWord(2, Step.ADOPT.name())) {
            add(database, layout);
        } else if (layout.generation() == 0) {
            // A mover names the initial layout whenever it queries a group.
            firstGroups.put(database, layout.main());
        }
    }

    private void add(int database, Layout layout) {
        generations.merge(database, layout.generation(), Math::max);
        if (layout.generation() == 0) {
            firstGroups.put(database, layout.main());
        } else if (layout.fences().size() == layout.generation() + 1) {
            // Each move has gone to a new group, so the oldest fence is that of the first.
            firstGroups.putIfAbsent(database, layout.fences().getFirst().group());
        }
    }
}
