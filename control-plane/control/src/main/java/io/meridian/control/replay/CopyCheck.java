// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.move.SurvivingCopies;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.router.Router;
import io.meridian.router.route.Layouts;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostMoves;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Excludes writes that moves have copied from a node's folders of lost writes. Not thread-safe. */
final class CopyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CopyCheck.class);

    private final Path store;
    private final Catalog catalog;
    private final Router router;
    private final MoveCoordinator moves;
    private final OutcomeCheck outcomes;
    private final Layouts layouts;
    private final Map<Part, Layout> checkedAt = new HashMap<>();
    private final Set<Part> inDoubt = new HashSet<>();
    // The topology version at which all databases of a folder were last found to be checked.
    private final Map<LostFolder, Long> checkedVersions = new HashMap<>();
    private final Map<LostFolder, String> lastFailures = new HashMap<>();

    private record Part(LostFolder folder, int database) {}

    CopyCheck(Path store, Catalog catalog, Router router, MoveCoordinator moves, OutcomeCheck outcomes) {
        this.store = store;
        this.catalog = catalog;
        this.router = router;
        this.moves = moves;
        this.outcomes = outcomes;
        this.layouts = router.layouts();
    }

    /** Checks the selected databases of a folder now. */
    void check(LostFolder folder, IntPredicate selected) throws IOException, InterruptedException {
        for (Map.Entry<Integer, LostMoves> own : folder.moves().entrySet()) {
            Optional<Database> database = catalog.find(own.getKey());
            if (database.isPresent() && selected.test(own.getKey())) {
                check(folder, database.get(), own.getValue(), layouts.newestRouted(database.get(), moves.topology()));
            }
        }
    }

    private void check(LostFolder folder, Database database, LostMoves lost, Layout known)
            throws IOException, InterruptedException {
        Part part = new Part(folder, database.id());
        // Recording reads the moves of all the folder's databases, of which there may be thousands.
        if (known.generation() > 0 || !lost.targets().isEmpty() || moves.isMoving(database.id())) {
            SurvivingCopies.Found found = SurvivingCopies.find(database, known, lost, router.newProposer(), moves);
            folder.recordCopied(database.id(), found.copied(), router.commands());
            var _ = found.isInDoubt() ? inDoubt.add(part) : inDoubt.remove(part);
        }
        checkedAt.put(part, known);
    }

    /** Whether writes that the last check has left in a folder may have survived through a move all the same. */
    boolean isInDoubt(LostFolder folder, Database database) {
        // Version 0.1 did not record the lost steps of moves.
        return folder.isRespOnly()
                ? layouts.newestRouted(database, moves.topology()).generation() > 0
                : inDoubt.contains(new Part(folder, database.id()));
    }

    /** Checks new folders, and databases whose layout has changed. The next call retries any failures. */
    void checkChanged() {
        try {
            List<LostFolder> folders = LostFolder.allIn(store);
            boolean isAnyGone = checkedVersions.keySet().retainAll(folders);
            isAnyGone |= lastFailures.keySet().retainAll(folders);
            if (isAnyGone) {
                checkedAt.keySet().removeIf(part -> !folders.contains(part.folder()));
                inDoubt.removeIf(part -> !folders.contains(part.folder()));
            }
            for (LostFolder folder : folders) {
                checkIfChanged(folder, moves.topology());
            }
        } catch (IOException | RuntimeException unreadable) {
            LOG.debug("the folders of lost writes cannot be listed", unreadable);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkIfChanged(LostFolder folder, Topology topology) throws InterruptedException {
        String failure = "";
        try {
            // Outcomes first: this check gives the .resp files their final names.
            if (checkedVersions.getOrDefault(folder, -1L) == topology.version() || !outcomes.checkIfNew(folder)) {
                return;
            }
            for (Map.Entry<Integer, LostMoves> own : folder.moves().entrySet()) {
                String reason = checkIfChanged(new Part(folder, own.getKey()), own.getValue(), topology);
                failure = failure.isEmpty() ? reason : failure;
            }
        } catch (IOException | RuntimeException failed) {
            failure = String.valueOf(failed.getMessage());
        }
        if (failure.isEmpty()) {
            checkedVersions.put(folder, topology.version());
        } else if (!failure.equals(lastFailures.put(folder, failure))) {
            LOG.warn("the .resp files in {} are not final: {}", folder.path(), failure);
        }
    }

    /** Returns why the database could not be checked; empty if it was, or need not be. */
    private String checkIfChanged(Part part, LostMoves lost, Topology topology) throws InterruptedException {
        Database database = catalog.find(part.database()).orElse(null);
        if (database == null) {
            return "";
        }
        try {
            Layout known = layouts.newestRouted(database, topology);
            if (!known.equals(checkedAt.get(part))) {
                check(part.folder(), database, lost, known);
            }
            return "";
        } catch (IOException failed) {
            return String.valueOf(failed.getMessage());
        }
    }
}
