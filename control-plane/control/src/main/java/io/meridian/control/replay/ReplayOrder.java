// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.command.CommandTable;
import io.meridian.store.lost.LostFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Orders the folders of a node by the time of their writes. The order may differ between databases, if they have moved
 * between groups, so round N of a replay takes each database's Nth folder.
 */
final class ReplayOrder {
    private final List<FolderHolds> folders;
    private final Map<Integer, List<FolderHolds>> byDatabase = new HashMap<>();

    ReplayOrder(List<FolderHolds> folders) {
        this.folders = folders;
        for (FolderHolds folder : folders) {
            for (int database : folder.history().databases()) {
                byDatabase.computeIfAbsent(database, _ -> new ArrayList<>()).add(folder);
            }
        }
        byDatabase.forEach((database, own) ->
                own.sort(Comparator.comparingLong(folder -> folder.history().firstWriteMillis(database))));
    }

    /** The replays of the selected folders, in the order in which they must run. */
    List<FolderReplay> plan(CommandTable commands, FolderReplay.Selection selection, Predicate<LostFolder> isSelected)
            throws IOException {
        List<FolderReplay> replays = new ArrayList<>();
        Set<Integer> waiting = new HashSet<>();
        for (int round = 0; round < folders.size(); round++) {
            for (FolderHolds folder : folders) {
                boolean runs = isSelected.test(folder.folder());
                Set<Integer> databases = databasesOf(folder, round, isSelected);
                if (databases.isEmpty() && (round > 0 || !runs)) {
                    continue;
                }
                FolderReplay replay = new FolderReplay(
                        folder,
                        commands,
                        selection.of(id ->
                                databases.contains(id) && selection.databases().test(id)),
                        waiting);
                replay.tallies().forEach((database, tally) -> {
                    if (!tally.holds.isEmpty() || (tally.due > 0 && !runs)) {
                        waiting.add(database);
                    }
                });
                if (runs) {
                    replays.add(replay);
                }
            }
        }
        return replays;
    }

    /** The databases for which a folder has its turn in a round, if it or a later folder is selected. */
    private Set<Integer> databasesOf(FolderHolds folder, int round, Predicate<LostFolder> isSelected) {
        Set<Integer> databases = new HashSet<>();
        byDatabase.forEach((database, own) -> {
            if (own.indexOf(folder) == round
                    && own.stream().skip(round).map(FolderHolds::folder).anyMatch(isSelected)) {
                databases.add(database);
            }
        });
        return databases;
    }
}
