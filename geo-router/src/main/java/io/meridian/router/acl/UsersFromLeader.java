// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Args;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.Replica;
import io.meridian.router.common.NodeContext;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.LeaderRequest;
import io.meridian.router.route.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a database's users from the leader while the local replica cannot supply them, because it is starting, has
 * lost its disk, is far behind or has stopped. Safe for any thread.
 */
public final class UsersFromLeader {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFromLeader.class);
    private static final Args USERS_COMMAND = Args.of("MERIDIAN", "USERS");

    private final NodeContext context;
    private final ActiveUsers active;
    private final Layouts layouts;
    private final Peers peers;

    public UsersFromLeader(NodeContext context, ActiveUsers active, Layouts layouts, Peers peers) {
        this.context = context;
        this.active = active;
        this.layouts = layouts;
        this.peers = peers;
    }

    /** The query that reads the users from a replica. */
    public static Command.Query query(CommandTable commands) {
        return ((Command.Read) commands.require(USERS_COMMAND)).parser().parse(USERS_COMMAND);
    }

    /**
     * Requests all users that are unavailable locally, and has the clients checked again whose credentials may be
     * outdated. Call about once a second; the answers arrive asynchronously.
     */
    public void fetch() {
        for (DatabaseUsers users : active.all()) {
            users.tick();
            if (users.revertToReplica()
                    || users.hasMissedRotation()
                    || active.stalenessLimit().isExceededBy(users)) {
                active.changed(users);
            }
            if (active.exists(users.id()) && users.needsLeader()) {
                layouts.find(users.id()).ifPresent(layout -> fetch(users, layout.main()));
            }
        }
    }

    /** Requests the users of a database that has just become active, unless its replica or upstream supplies them. */
    public void fetchFirst(int database, GroupRoute main) {
        if (!main.isRemote() || !main.view().isLive()) {
            active.find(database).filter(DatabaseUsers::needsLeader).ifPresent(users -> fetch(users, main));
        }
    }

    private void fetch(DatabaseUsers users, GroupRoute route) {
        String leader = route.leader().orElse("");
        if (leader.isEmpty()) {
            route.failed("", "");
        }
        if (leader.isEmpty() || leader.equals(context.self())) {
            users.stopWaitingForLeader();
        } else {
            Peers.ForwardedRead read =
                    Peers.ForwardedRead.newest(route.name(), route.epoch(), users.id(), USERS_COMMAND);
            peers.read(leader, read, new Answer(users, route, leader));
        }
    }

    private final class Answer extends LeaderRequest implements Replica.ReadCompletion {
        private final DatabaseUsers users;
        private final GroupRoute route;

        Answer(DatabaseUsers users, GroupRoute route, String asked) {
            super(asked);
            this.users = users;
            this.route = route;
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition shown) {
            if (reply.equals(Errors.DATABASE_DELETED)) {
                // This node's catalog is about to lose it too.
                return;
            }
            if (reply instanceof Reply.Failure refusal && refusal.kind() == FailureKind.TRYAGAIN) {
                // The database is moving. The next request goes to its new group.
                return;
            }
            if (!(reply instanceof Reply.Bulk changed)) {
                Object answer = reply instanceof Reply.Failure refusal ? refusal.line() : reply;
                LOG.warn("{} did not return the users of {}: {}", node(), route.name(), answer);
                return;
            }
            try {
                if (users.acceptFromLeader(changed.bytes())) {
                    active.changed(users);
                }
            } catch (CorruptBytesException unknown) {
                LOG.warn("{} returned the users of {} in a format that this version cannot read", node(), route.name());
            }
        }

        @Override
        public void failed(String reason) {
            users.stopWaitingForLeader();
            var _ = reportFailure(route);
        }
    }
}
