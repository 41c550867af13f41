// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.engine.Args;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.resp.RespInput;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Decides for each of a client's commands whether the cache, an origin or the edge itself answers it. Confined to the
 * event loop.
 *
 * <p>The cache and the origin never work for a client at the same time, which keeps its commands in order. A command
 * for the origin waits for the reads before it. A read follows an unanswered command to the origin, unless only other
 * such reads are unanswered: then it waits for them, so that a busy connection returns to the cache.
 */
final class ProxySession {
    /** How many connections in a row may close before the client's state is restored. */
    private static final int ATTEMPTS_MAX = 3;

    private static final Reply.Failure NOT_FOR_CLIENTS =
            new Reply.Failure("ERR MERIDIAN EDGE is not available through an edge");
    private static final Reply.Failure TOPOLOGY_UNAVAILABLE =
            new Reply.Failure("ERR an edge does not support this CLUSTER subcommand in the connection's current state,"
                    + " such as inside MULTI");

    private final RespContext services;
    private final Client client;
    private final ConnectionState state;
    private final CachedReads reads;
    private final LocalReplies local;
    private @Nullable OriginConnection origin;
    private boolean isDialing;
    private int attempts;
    // The reply to commands that need an origin, from a failed attempt to reach one until new input arrives.
    private Reply.@Nullable Failure outage;
    // Whether an origin has accepted the current state. One that was built during an outage may be forbidden.
    private boolean isConfirmed;
    private boolean isAwaitingQuiet;
    private boolean isEnding;
    private boolean isClosed;

    ProxySession(RespContext services, Client client) {
        this.services = services;
        this.client = client;
        this.state = client.state();
        this.reads = new CachedReads(services, client);
        this.local = new LocalReplies(services, client);
    }

    // ---------------------------------------------------------------- commands

    /** Whether there is room for another command and for its reply. */
    boolean isAccepting() {
        return !isEnding && client.output().isWritable() && (origin == null || origin.hasCapacity());
    }

    void inputArrived() {
        outage = null;
    }

    /**
     * Offers a command.
     *
     * @param line valid only until this returns
     * @return false if the command has to wait; it had no effect then
     */
    boolean offer(Args line) {
        if (RespInput.isHttp(line)) {
            // The body may contain commands.
            close();
            return true;
        }
        if (!isConfirmed && origin == null && outage == null) {
            connect();
            return false;
        }
        if (origin == null && outage != null) {
            local.admitIfAnonymous();
        }
        Command command = services.commands().find(line).orElse(null);
        CommandKind kind = CommandKind.of(command);
        if (origin != null && !origin.isReady() && !(kind.isLogin() && state.isNew())) {
            // Nothing may run under a state that is restored only in part. A first login depends on no state.
            return false;
        }
        boolean isCacheable = kind == CommandKind.READ && EdgeCache.isCacheable(line);
        if (isCacheable && mayUseCache()) {
            return reads.offer(line, isQuiet());
        }
        if (!reads.isEmpty()) {
            return false;
        }
        if (command != null
                && (kind == CommandKind.CLUSTER_TOPOLOGY || kind == CommandKind.LAST || kind == CommandKind.TOKEN)) {
            return offerEdgeSpecific(command, kind, line);
        }
        return pass(command, line, !isCacheable);
    }

    private boolean mayUseCache() {
        return state.isAuthenticated()
                && !state.isBoundToOrigin()
                && !state.needsReadIndex()
                && (origin == null || !origin.hasBarrier());
    }

    private boolean isQuiet() {
        return origin == null || origin.isQuiet();
    }

    /** Handles a command whose reply depends on the edge. */
    private boolean offerEdgeSpecific(Command command, CommandKind kind, Args line) {
        boolean isMatchingReplies = origin == null || origin.isMatchingReplies();
        if (isMatchingReplies && !isQuiet()) {
            // The origin's token is up to date as well.
            return kind == CommandKind.TOKEN ? pass(command, line, true) : awaitQuiet();
        }
        if (isMatchingReplies && state.isAuthenticated() && !state.isQueuing() && !state.isResp2Subscriber()) {
            Reply reply = local.instead(command, line);
            if (reply != null) {
                client.reply(reply);
                return true;
            }
        }
        if (origin != null && kind == CommandKind.CLUSTER_TOPOLOGY && (state.isQueuing() || !isMatchingReplies)) {
            origin.refuse(TOPOLOGY_UNAVAILABLE);
            return true;
        }
        return pass(command, line, true);
    }

    private boolean awaitQuiet() {
        isAwaitingQuiet = true;
        return false;
    }

    /** Passes a command through, or answers it if no origin can be reached. Returns false if it has to wait. */
    private boolean pass(@Nullable Command command, Args line, boolean isBarrier) {
        CommandKind kind = CommandKind.of(command);
        if (origin != null && origin.isReady() && origin.isReplaceable() && origin.isSuperseded()) {
            origin.close();
            origin = null;
            attempts = 0;
            isConfirmed = true;
        }
        if (origin == null && kind == CommandKind.QUIT) {
            client.reply(Reply.OK);
        } else if (origin == null && outage != null) {
            answerWithoutOrigin(command, line, outage);
        } else if (origin == null) {
            connect();
            return false;
        } else if (EdgeRequests.isEdgeCommand(line)) {
            // A client must not replace the address that the edge has reported for it.
            origin.refuse(NOT_FOR_CLIENTS);
        } else if (!refuseIfRevoked(origin, kind, line)) {
            origin.pass(command, line, isBarrier, kind == CommandKind.LAST ? LocalReplies::asBypass : null);
            if (kind == CommandKind.READ && EdgeCache.isCacheable(line)) {
                services.counters().count(EdgeEvent.BYPASS);
            }
        }
        isEnding |= kind == CommandKind.QUIT;
        return true;
    }

    /** Refuses a login with a revoked credential. Any other command under one also ends the session. */
    private boolean refuseIfRevoked(OriginConnection connection, CommandKind kind, Args line) {
        Args login = kind.isLogin() ? ConnectionState.authIn(kind, line) : null;
        Reply.Failure revocation =
                connection.checkRevocation(login == null ? state.credential() : ConnectionState.credentialOf(login));
        if (revocation != null) {
            connection.refuse(revocation);
            isEnding |= login == null;
        }
        return revocation != null;
    }

    private void answerWithoutOrigin(@Nullable Command command, Args line, Reply.Failure error) {
        Reply reply = command == null ? null : local.withoutOrigin(command, line);
        CommandKind kind = CommandKind.of(command);
        if (reply != null) {
            isConfirmed &= !kind.needsArguments();
            client.reply(reply);
            return;
        }
        services.counters().count(EdgeEvent.UNAVAILABLE);
        client.reply(error);
        // If an origin came back, the commands after this one would run without the guarantee that it should give.
        isEnding |= kind.guardsLaterCommands();
    }

    /** Answers invalid input with an error after the earlier replies, and ends the session. */
    void refuseInput(Reply.Failure error) {
        if (origin != null && !origin.isMatchingReplies()) {
            isEnding = true;
        } else if (!isConfirmed && origin == null && outage == null) {
            // The input may exceed only the limits for unauthenticated clients, and the database may need no login.
            connect();
        } else if (reads.isEmpty() && (isQuiet() || awaitQuiet())) {
            client.reply(error);
            isEnding = true;
        }
    }

    /** Answers the waiting reads, or passes them through. */
    void advance() {
        while (!reads.isEmpty() && (origin == null || origin.isReady())) {
            boolean mayUseCache = mayUseCache();
            if (mayUseCache && (!isQuiet() || reads.advance())) {
                return;
            }
            Args line = reads.first();
            // A read that the cache has refused takes the later ones along, which saves them a round trip each.
            if (!pass(services.commands().find(line).orElse(null), line, mayUseCache)) {
                return;
            }
            reads.removeFirst();
        }
    }

    /** Sends what the commands offered so far have produced. */
    void flush() {
        int waitingReads = reads.size();
        advance();
        if (reads.size() < waitingReads) {
            // A command may be waiting for these reads, and no other event need follow.
            client.resume();
        }
        if (origin != null) {
            if (isEnding && (origin.mayBeBlocked() || !origin.isMatchingReplies())) {
                origin.shutdownOutput();
            }
            origin.flush(isAwaitingQuiet || !reads.isEmpty());
        }
        isAwaitingQuiet = false;
        client.output().flush();
    }

    // ---------------------------------------------------------------- the origin

    private void connect() {
        if (!isDialing) {
            isDialing = true;
            Future<Channel> dialed = services.origins().dial(client.channel().eventLoop());
            var _ = dialed.addListener(_ -> connected(dialed));
        }
    }

    private void connected(Future<Channel> dialed) {
        isDialing = false;
        if (!dialed.isSuccess()) {
            outage = unavailable(dialed.cause().getMessage());
        } else if (isClosed) {
            var _ = dialed.getNow().close();
        } else {
            attempts++;
            origin = new OriginConnection(services, client, dialed.getNow(), this::closed);
            dialed.getNow().pipeline().addLast(origin);
        }
        client.resume();
    }

    private static Reply.Failure unavailable(@Nullable String reason) {
        return FailureKind.CLUSTERDOWN.failure(reason + ", nothing was applied");
    }

    /** Handles the end of a connection to an origin. The next command that needs one dials again. */
    // Identity is intended: a retired connection closes after the session has dropped it.
    @SuppressWarnings("ReferenceEquality")
    private void closed(OriginConnection connection) {
        if (connection != origin) {
            return;
        }
        origin = null;
        Reply.Failure refusal = connection.refusal();
        boolean mayContinue = refusal == null && connection.isReplaceable();
        connection.abandon(!isClosed);
        if (refusal != null && !isClosed) {
            client.reply(refusal);
        }
        if (!mayContinue) {
            close();
        } else if (connection.isReady()) {
            attempts = 0;
            isConfirmed = true;
        } else if (attempts >= ATTEMPTS_MAX) {
            attempts = 0;
            outage = unavailable("this edge's origin closed " + ATTEMPTS_MAX + " connections in a row");
        }
        client.output().flush();
        client.resume();
    }

    // ---------------------------------------------------------------- ending

    /** Whether a command may be blocked at the origin, which must learn at once that its client has left. */
    boolean isBlocked() {
        return origin != null && origin.mayBeBlocked();
    }

    /** Whether the session waits for something that its own client is responsible for. */
    boolean isHeldUpByClient() {
        return isBlocked() || !client.output().isWritable();
    }

    /** Takes no further command. */
    void end() {
        isEnding = true;
    }

    boolean isEnding() {
        return isEnding;
    }

    /** Whether the session has ended, and will write nothing more. */
    boolean isFinished() {
        return isClosed || (isEnding && reads.isEmpty() && (origin == null || origin.isClientServed()));
    }

    /** Ends the session at once. */
    void close() {
        isEnding = true;
        isClosed = true;
        reads.clear();
        if (origin != null) {
            origin.close();
        }
    }
}
