// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.DatabaseRecord;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Recovery;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The latest moves that any restore of one group can contain. Each region is restored with its own options, so the
 * others must allow for all of them. Not thread-safe.
 */
final class KnownMoves {
    private final Map<Integer, Long> generations = new HashMap<>();
    // Databases by their first group, and by each group that has a fence in one of their layouts.
    private final Map<String, Set<Integer>> started = new HashMap<>();
    private final Map<String, Set<Integer>> fenced = new HashMap<>();
    private final BitSet dropped = new BitSet();
    private final ItemReader items = new ItemReader();

    /** @param sinceMillis also finds what happened between this time and the last backup */
    static KnownMoves read(GroupFiles files, long sinceMillis) throws IOException {
        KnownMoves moves = new KnownMoves();
        Recovery.scanEnds(files, sinceMillis, AllCommands.TABLE, moves::addHeader, moves::addEntry);
        return moves;
    }

    /** Whether the group may be restored with a layout of a database that is later than this one. */
    boolean mayHaveLater(int database, Layout layout) {
        // A deletion erases the moves that an earlier restore point still has.
        return dropped.get(database) || generations.getOrDefault(database, 0L) > layout.generation();
    }

    /**
     * The created databases that may have started in a group. If no history shows where one started, that may be any
     * group that has had its keys.
     */
    static Set<Integer> createdIn(String group, List<KnownMoves> all) {
        Set<Integer> created = new TreeSet<>();
        all.forEach(moves -> created.addAll(moves.fenced.getOrDefault(group, Set.of())));
        all.forEach(moves -> moves.started.values().forEach(created::removeAll));
        all.forEach(moves -> created.addAll(moves.started.getOrDefault(group, Set.of())));
        created.removeIf(database -> !DatabaseIds.isCreated(database));
        return created;
    }

    private void addHeader(GroupState state) {
        state.ownerships().forEach((database, ownership) -> add(database, ownership.layout()));
        ManagedContents managed = ManagedContents.of(state);
        dropped.or(managed.dropped());
        managed.records().values().forEach(this::add);
        SavedCatalog.recordsOf(state).forEach(entry -> addRecord(entry.key(), Objects.requireNonNull(entry.value())));
    }

    void addEntry(Bytes entry) {
        for (Section section : EntryReader.open(entry).sections()) {
            if (section instanceof Section.Writes batch) {
                for (ByteReader in = new ByteReader(batch.bytes()); in.remaining() > 0; ) {
                    if (items.next(in) instanceof ItemReader.Line line) {
                        addLine(items.database(), line.args());
                    }
                }
            }
        }
    }

    private void addLine(int database, Args line) {
        if (line.count() < 6 || !line.isWord(0, "MERIDIAN")) {
            return;
        }
        if (line.isWord(1, "MOVE") && line.count() == 6) {
            addStep(database, line);
        } else if (line.isWord(1, "RECORD-WRITE")) {
            // See CatalogCommands.writeLine. A write that lost a conflict only adds a candidate.
            for (int at = 2; at + 3 < line.count(); at += 4) {
                if (line.isWord(at, RecordTable.Action.PUT.name())) {
                    addRecord(line.bytesAt(at + 1), line.bytesAt(at + 3));
                }
            }
        }
    }

    private void addRecord(Bytes key, Bytes value) {
        if (DatabaseRecords.isKeyOfRecord(key.toString())) {
            add(ManagedContents.parse(value));
        }
    }

    private void addStep(int database, Args step) {
        Layout layout = Layout.decoded(step.bytesAt(5));
        // A mover names the initial layout whenever it queries a group.
        if (layout.generation() == 0 || step.isWord(2, Step.OPEN.name()) || step.isWord(2, Step.ADOPT.name())) {
            add(database, layout);
        }
    }

    private void add(DatabaseRecord record) {
        put(started, record.getFirstGroup(), record.getId());
    }

    private void add(int database, Layout layout) {
        generations.merge(database, layout.generation(), Math::max);
        if (layout.generation() == 0) {
            put(started, layout.main(), database);
        }
        layout.fences().forEach(fence -> put(fenced, fence.group(), database));
    }

    private static void put(Map<String, Set<Integer>> byGroup, String group, int database) {
        byGroup.computeIfAbsent(group, _ -> new HashSet<>()).add(database);
    }
}
