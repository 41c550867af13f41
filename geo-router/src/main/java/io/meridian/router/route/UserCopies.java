// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.catalog.DatabaseStatus;
import io.meridian.engine.family.catalog.UserCopyCommands;
import io.meridian.engine.family.catalog.UserCopyCommands.Copied;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Copies a split database's users to its further groups after an ACL command, so that those too refuse a revoked user
 * whose node has missed the command (ADR 0037). An instance serves one command, on a virtual thread.
 *
 * <p>A move copies the users as well. A group that had already released keys names their new group in its reply.
 */
public final class UserCopies {
    private static final Args USERS = Args.of("MERIDIAN", "USERS");
    private static final long CALL_MILLIS = FailoverSafety.WAIT_MAX.toMillis();

    private final InternalReader reader;
    private final InternalProposer proposer;
    private final int database;
    private final List<FailoverSafety> entries = new ArrayList<>();

    private UserCopies(InternalReader reader, int database) {
        this.reader = reader;
        this.proposer = reader.newProposer();
        this.database = database;
    }

    /**
     * Starts copying after the main group has applied a command at this index. Completes, on any thread, with the
     * reason why a group may lack the change, now or after a failover; empty if none does.
     */
    public static CompletableFuture<Optional<String>> start(
            InternalReader reader, int database, GroupRoute main, long index) {
        // Only a replica that has applied the command knows all groups that had keys by then.
        boolean isUnsplit = main.localReplica() != null
                && main.hasApplied(index)
                && groupsOf(main.view().ownerships().get(database)).stream().allMatch(main.name()::equals);
        if (isUnsplit || main.view().featureLevel() < FeatureLevels.LEVEL_4) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        UserCopies copies = new UserCopies(reader, database);
        return CompletableFuture.supplyAsync(() -> copies.risk(main.name()), Thread::startVirtualThread);
    }

    /** The message for a client whose command has not reached all groups. */
    public static String incomplete(String reason) {
        return "the change is in effect, but a node that has missed it may still accept the old rights for keys in"
                + " another group: repeat the request to confirm it; " + reason;
    }

    private static List<String> groupsOf(@Nullable KeyOwnership ownership) {
        return ownership == null ? List.of() : ownership.next().groups();
    }

    private Optional<String> risk(String firstMain) {
        try {
            copyFrom(firstMain);
            return awaitSafety();
        } catch (TimeoutException failed) {
            return Optional.of(incomplete(String.valueOf(failed.getMessage())));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of(incomplete("this node is stopping"));
        }
    }

    private void copyFrom(String firstMain) throws InterruptedException, TimeoutException {
        Bytes status = read(firstMain, OpenDatabases.SYSTEM_ID, CatalogCommands.statusLine(database));
        KeyOwnership ownership = DatabaseStatus.decoded(status).ownership();
        if (ownership != null && ownership.next().isSplit()) {
            copyToAll(ownership.next());
        }
    }

    /** A group that fails does not keep the others from their copies. */
    private void copyToAll(Layout layout) throws InterruptedException, TimeoutException {
        Bytes users = read(layout.main(), database, USERS);
        long term = AclUsers.termOf(AclUsers.readFrom(new ByteReader(users)).version());
        Args line = UserCopyCommands.copyLine(database, users);
        Set<String> seen = new HashSet<>(List.of(layout.main()));
        Queue<String> left = new ArrayDeque<>(layout.groups());
        TimeoutException failure = null;
        for (String group = left.poll(); group != null; group = left.poll()) {
            if (!seen.add(group) || isBelowLevel(group)) {
                continue;
            }
            try {
                InternalProposer.Result result = write(group, OpenDatabases.SYSTEM_ID, line);
                Copied copied = Copied.of(result.reply());
                // A later copy of the same term is from a concurrent command, and includes this change.
                if (AclUsers.termOf(copied.keptVersion()) > term) {
                    failure = new TimeoutException("group " + group
                            + " has the users from after a failover, restore or move of group " + layout.main());
                }
                left.addAll(groupsOf(copied.status().ownership()));
                entries.add(new FailoverSafety(reader, result.entry()));
            } catch (TimeoutException failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private boolean isBelowLevel(String group) {
        return reader.route(group)
                .map(GroupRoute::view)
                .filter(view -> view.hasState() && view.featureLevel() < FeatureLevels.LEVEL_4)
                .isPresent();
    }

    private Optional<String> awaitSafety() throws InterruptedException {
        for (FailoverSafety entry : entries) {
            entry.await(FailoverSafety.WAIT_MAX.toNanos());
        }
        return entries.stream().flatMap(entry -> entry.risk().stream()).findFirst();
    }

    /** Tries again during an election. */
    private Bytes read(String group, int id, Args line) throws InterruptedException, TimeoutException {
        long deadlineNanos = reader.nanos() + FailoverSafety.WAIT_MAX.toNanos();
        while (true) {
            try {
                InternalProposer.Result result = reader.readNewest(group, id, line, CALL_MILLIS);
                return ((Reply.Bulk) requireSuccess(group, result).reply()).bytes();
            } catch (TimeoutException failed) {
                if (reader.nanos() - deadlineNanos >= 0) {
                    throw failed;
                }
                reader.pause(FailoverSafety.RETRY_MILLIS);
            }
        }
    }

    private InternalProposer.Result write(String group, int id, Args line)
            throws InterruptedException, TimeoutException {
        return requireSuccess(group, proposer.run(group, id, List.of(line), CALL_MILLIS));
    }

    private static InternalProposer.Result requireSuccess(String group, InternalProposer.Result result)
            throws TimeoutException {
        if (result.reply() instanceof Reply.Failure refusal) {
            throw new TimeoutException("group " + group + " answered: " + refusal.line());
        }
        return result;
    }
}
