// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.KeyCopies;
import io.meridian.control.controller.MoveCoordinator;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.router.route.InternalProposer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a database whose layout assigns keys to a group that lacks them (ADR 0065).
 *
 * <p>The keys fall back to the group with their newest complete copy. No state is persisted, so any node can repeat or
 * finish the work. Not thread-safe; its methods throw {@link MoveException}.
 */
final class Fallback {
    private static final Logger LOG = LoggerFactory.getLogger(Fallback.class);

    private final Database database;
    private final MoveCoordinator moves;
    private final Map<String, GroupSteps> groups;
    private final KeyCopies copies;

    private Fallback(Database database, MoveCoordinator moves, Map<String, GroupSteps> groups, KeyCopies copies) {
        this.database = database;
        this.moves = moves;
        this.groups = groups;
        this.copies = copies;
    }

    /** Queries the leader of each group that may hold keys of the database; changes nothing. */
    static Fallback plan(Database database, Layout known, InternalProposer proposer, MoveCoordinator moves)
            throws InterruptedException {
        return plan(database, known, Set.of(), proposer, moves);
    }

    /** @param others additional groups to query */
    static Fallback plan(
            Database database, Layout known, Set<String> others, InternalProposer proposer, MoveCoordinator moves)
            throws InterruptedException {
        Map<String, GroupSteps> groups = new TreeMap<>();
        Map<String, KeyOwnership> ownerships = new TreeMap<>();
        KeyCopies copies = new KeyCopies(known, ownerships);
        Set<String> seen = new HashSet<>();
        while (true) {
            // An answer may name more groups: in a later layout, or as contenders.
            Set<String> contenders = ownerships.values().stream()
                    .flatMap(ownership -> ownership.contenders().stream())
                    .collect(Collectors.toSet());
            Set<String> names = new TreeSet<>(others);
            names.addAll(KeyCopies.groupsOf(database.firstLayout(), copies.layout()));
            names.addAll(contenders);
            names.removeAll(seen);
            if (names.isEmpty()) {
                break;
            }
            seen.addAll(names);
            for (String group : names) {
                if (moves.exists(group)) {
                    GroupSteps steps = new GroupSteps(proposer, group, database.id());
                    ownerships.put(group, steps.query(database.firstLayout()));
                    groups.put(group, steps);
                }
            }
            if (ownerships.values().stream().anyMatch(one -> moves.isMissedMove(database.id(), one.layout()))) {
                throw MoveException.retryable(
                        "a move of database " + database.name() + " that a failover missed is not settled yet");
            }
            copies = new KeyCopies(copies.layout(), ownerships);
        }
        return new Fallback(database, moves, groups, copies);
    }

    /** The key ownership that each group reported. */
    Map<String, KeyOwnership> ownerships() {
        Map<String, KeyOwnership> ownerships = new TreeMap<>();
        groups.forEach((name, steps) -> ownerships.put(name, steps.ownership()));
        return ownerships;
    }

    /** One line for each set of keys that is not served. */
    List<String> describe() {
        return copies.gaps().stream()
                .map(gap -> "group " + gap.owner() + " does not serve " + gap.keys() + ": "
                        + gap.copy()
                                .map(group -> "they fall back to the old copy in group " + group)
                                .orElse("no group has a complete copy, so the database continues without them"))
                .toList();
    }

    /**
     * Makes every key served by some group.
     *
     * @param acceptsLoss whether keys without any copy are abandoned. They also are if their group was failed over,
     *     because the operator accepted the loss then
     */
    void execute(boolean acceptsLoss) throws InterruptedException {
        List<KeyCopies.Gap> gaps = copies.gaps();
        if (gaps.isEmpty()) {
            return;
        }
        if (!acceptsLoss) {
            requireContendersAsked();
        }
        for (KeyCopies.Gap gap : gaps) {
            if (gap.copy().isEmpty() && !acceptsLoss && !isFailedOver(gap.owner())) {
                throw MoveException.fatal("group " + gap.owner() + " lacks " + gap.keys() + " of database "
                        + database.name() + ", and no group has a copy: see 'admin recover-keys'");
            }
        }
        Layout next = copies.fallback(owner -> groups.containsKey(owner) ? owner : anyGroup());
        // The topology is updated first: that fails if this node has missed a move or another fallback.
        if (!next.equals(copies.layout()) && !moves.replaceLayout(database, copies.layout(), next)) {
            throw MoveException.retryable(
                    "the metadata group did not accept the new layout of database " + database.name());
        }
        describe().forEach(line -> LOG.warn("database {}: {}", database.name(), line));
        for (String group : next.groups()) {
            serve(Objects.requireNonNull(groups.get(group)), next);
        }
    }

    /** A restored group that the cluster has yet to add may have the newest copy. */
    private void requireContendersAsked() {
        for (GroupSteps group : groups.values()) {
            for (String contender : group.ownership().contenders()) {
                if (!groups.containsKey(contender) && !moves.staysAbsent(contender)) {
                    throw MoveException.retryable("database " + database.name() + " waits for the restored group "
                            + contender + ": see 'admin recover-keys'");
                }
            }
        }
    }

    private String anyGroup() {
        return copies.layout().groups().stream()
                .filter(groups::containsKey)
                .findFirst()
                .or(() -> groups.keySet().stream().findFirst())
                .orElseThrow(() -> MoveException.fatal("no group of database " + database.name() + " exists"));
    }

    /** Whether a group has been failed over since it received its keys. */
    private boolean isFailedOver(String group) {
        return Optional.ofNullable(groups.get(group)).map(GroupSteps::entry).stream()
                .anyMatch(now -> copies.layout().fences().stream()
                        .anyMatch(fence -> fence.group().equals(group)
                                && fence.incarnation() == now.incarnation()
                                && fence.epoch() != now.epoch()));
    }

    /** Does only the urgent steps; the group's leader later adopts the layout and deletes other keys. */
    private void serve(GroupSteps group, Layout next) throws InterruptedException {
        KeyOwnership ownership = group.ownership();
        String name = ownership.group();
        if (!next.assignsMoreTo(name, ownership.next())) {
            return;
        }
        if (next.assignsMoreTo(name, ownership.layout())) {
            openIncomplete(group, next);
        } else if (ownership.layout().assignsMoreTo(name, next)) {
            LateFence.set(group, next, moves);
        } else {
            group.propose(Step.STAY, next);
        }
    }

    /** Serves whichever keys have arrived. */
    private static void openIncomplete(GroupSteps group, Layout next) throws InterruptedException {
        if (!group.ownership().isInitial()) {
            if (group.ownership().stage() != KeyOwnership.Stage.ARRIVING) {
                group.propose(Step.STAY, next);
                group.sweep();
                group.propose(Step.EXPECT, next);
            }
            group.propose(Step.OPEN, next);
            // Makes the next step start a sweep: some of the keys that arrived may belong to other groups.
            group.propose(Step.EXPECT, next);
        }
        group.propose(Step.ADOPT, next);
    }
}
