// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.doctor.Finding;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.Database;
import io.meridian.router.route.InternalProposer;
import java.util.ArrayList;
import java.util.List;

/**
 * The answers of the groups that a restored group must ask before it serves a database; see
 * {@link KeyOwnership#contestedBy}. Its methods throw {@link MoveException}.
 *
 * @param own the restored group, just queried
 * @param silent the contenders that do not answer, or that the cluster may still add
 * @param isLost whether a contender has a later layout. The usual cleanup after a move then follows
 */
record Contest(GroupSteps own, List<String> silent, boolean isLost) {
    /** Queries a group and its contenders, if it has any; changes nothing. */
    static Contest query(Database database, String group, InternalProposer proposer, MoveCoordinator moves)
            throws InterruptedException {
        GroupSteps own = new GroupSteps(proposer, group, database.id());
        KeyOwnership contested = own.query(database.firstLayout());
        List<String> silent = new ArrayList<>();
        for (String contender : contested.contenders()) {
            if (moves.staysAbsent(contender)) {
                continue;
            }
            try {
                KeyOwnership other = new GroupSteps(proposer, contender, database.id()).query(database.firstLayout());
                if (other.layout().generation() > contested.layout().generation()) {
                    return new Contest(own, List.of(), true);
                }
            } catch (MoveException _) {
                silent.add(contender);
            }
        }
        return new Contest(own, silent, false);
    }

    /** Tells the operator why a group does not serve a database. */
    static Finding finding(Database database, KeyOwnership contested) {
        return new Finding(
                        Finding.Severity.CRITICAL,
                        LayoutCheck.UNSERVED,
                        "the restored group " + contested.group() + " does not serve database " + database.name()
                                + " until it has heard from " + contested.contenders()
                                + ", which may be restored with a later copy",
                        "Start the regions of those groups, restored or empty. To continue without them, run "
                                + "'meridian admin recover-keys " + database.name()
                                + " --dry-run', and confirm with --accept-loss.")
                .inGroup(contested.group());
    }

    /** Whether the group still waits, although no contender has shown a later layout. */
    boolean isOpen() {
        return own.ownership().isContested() && !isLost;
    }

    /** Lets the group serve its keys, whether or not all contenders have answered. */
    void resume() throws InterruptedException {
        own.propose(Step.STAY, own.ownership().layout());
    }
}
