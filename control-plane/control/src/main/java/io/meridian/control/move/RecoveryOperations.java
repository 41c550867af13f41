// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.controller.MoveOperations;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.router.Router;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The operations with which an operator accepts data loss, or its risk, after a move; see docs/operations/moves.md. */
public record RecoveryOperations(Catalog catalog, Store store, Router router, MoveCoordinator moves) {
    private interface OfDatabase {
        Outcome execute(Database database, boolean isDryRun) throws InterruptedException;
    }

    public void addTo(OperationRegistry operations) {
        operations.add("discard-old-keys", Operation.Role.ADMIN, request -> execute(request, this::discard));
        operations.add("recover-keys", Operation.Role.ADMIN, request -> execute(request, this::recover));
    }

    private Outcome execute(Operation.Request request, OfDatabase operation) {
        Database database = MoveOperations.database(catalog, request.required("name"));
        if (!request.isDryRun() && !request.has("accept-loss")) {
            return Outcome.refused("this may lose data: preview with --dry-run, confirm with --accept-loss");
        }
        try {
            return operation.execute(database, request.isDryRun());
        } catch (MoveException moveFailure) {
            return Outcome.refused(moveFailure.reason());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.refused("the node is stopping");
        }
    }

    private Outcome discard(Database database, boolean isDryRun) throws InterruptedException {
        Layout effective = router.layouts().now(database.id());
        if (moves.currentMove()
                .filter(move -> move.getDatabase() == database.id()
                        && Topology.layoutOf(move.getFrom()).generation() < effective.generation())
                .isPresent()) {
            return Outcome.refused("a move of database " + database.name()
                    + " has switched but not finished: wait for it, or see 'admin cancel-move'");
        }
        List<String> groups = new ArrayList<>();
        router.views().forEach(view -> {
            KeyOwnership ownership = view.ownerships().get(database.id());
            if (ownership != null && ownership.hasOldKeys(effective)) {
                groups.add(view.group());
            }
        });
        if (groups.isEmpty()) {
            return Outcome.done("no group keeps old keys of database " + database.name());
        }
        String what = "the old keys of database " + database.name() + " in " + groups;
        if (isDryRun) {
            return Outcome.done("this would delete " + what
                    + ". A failover to a region that has not caught up with the new copy would then lose these "
                    + "keys");
        }
        OldKeys oldKeys = new OldKeys(store, router.newProposer(), moves);
        for (String group : groups) {
            oldKeys.discard(new CleanupQueue.Partition(database.id(), group), effective);
        }
        return Outcome.done("done: " + what + " are being deleted");
    }

    private Outcome recover(Database database, boolean isDryRun) throws InterruptedException {
        if (moves.isMoving(database.id())) {
            return Outcome.refused(
                    "keys of database " + database.name() + " are moving: wait for that, or see 'admin cancel-move'");
        }
        // The router ignores a layout that names a missing group, although its other groups have keys.
        Layout known = router.layouts().newestKnown(database, moves.topology());
        InternalProposer proposer = router.newProposer();
        List<String> lines = resumeContested(database, known, proposer, isDryRun);
        if (lines.isEmpty()) {
            Fallback fallback = Fallback.plan(database, known, proposer, moves);
            lines = new ArrayList<>(fallback.describe());
            if (lines.isEmpty()) {
                return Outcome.done("all keys of database " + database.name() + " are served");
            }
            if (fallback.ownerships().isEmpty()) {
                Group substitute = substituteFor(GroupId.parse(known.main()));
                if (!isDryRun) {
                    // The group's leader would otherwise take this step in the middle of the fallback.
                    new GroupSteps(proposer, substitute.id().toString(), database.id()).propose(Step.ADOPT, known);
                }
                fallback = Fallback.plan(database, known, Set.of(substitute.id().toString()), proposer, moves);
                lines.add("the cluster has none of its groups, so it continues in group " + substitute.id()
                        + ", with replicas in " + moves.topology().regionsOf(substitute));
            }
            if (!isDryRun) {
                fallback.execute(true);
            }
        }
        return Outcome.done(String.join("\n", lines) + (isDryRun ? "\nnothing was changed" : "\ndone"));
    }

    /** A group that any database may share, preferably in the same region. */
    private Group substituteFor(GroupId missing) {
        return moves.topology().groups().stream()
                .filter(group ->
                        !group.tenancy().getIsOnDemand() && group.home().equals(missing.home()))
                .findFirst()
                .orElse(moves.topology().metadataGroup());
    }

    /** Lets restored groups serve a database without waiting for their contenders; returns a line for each. */
    private List<String> resumeContested(Database database, Layout known, InternalProposer proposer, boolean isDryRun)
            throws InterruptedException {
        List<String> lines = new ArrayList<>();
        for (GroupView view : router.views()) {
            KeyOwnership ownership = view.ownerships().get(database.id());
            if (ownership == null
                    || !ownership.isContested()
                    || known.generation() > ownership.layout().generation()) {
                continue;
            }
            Contest contest = Contest.query(database, view.group(), proposer, moves);
            if (contest.isOpen()) {
                lines.add("group " + view.group() + " serves its restored keys without waiting for "
                        + ownership.contenders() + ". If one of those starts with a later copy, that copy replaces"
                        + " them, and they are saved in store/lost");
                if (!isDryRun) {
                    contest.resume();
                }
            }
        }
        return lines;
    }
}
