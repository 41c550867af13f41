// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.engine.Args;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Session;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.SessionState;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.Proxies;
import io.meridian.router.session.Login;
import io.meridian.router.session.PipelineOrder;
import io.meridian.router.session.SessionParts;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one RESP connection's {@code MERIDIAN EDGE} commands. Confined to the event loop.
 *
 * <p>They are not in the command table, because an edge sends them between its client's commands, where they must leave
 * no trace: no transaction queues them, no ACL rule or quota refuses them, and nothing counts them.
 */
public final class EdgeCommands {
    /** The position of the subcommand. */
    private static final int NAME = 2;

    /**
     * Limit (links): Login that waits for its database or users | {LOGIN_MILLIS_MAX} | {@code LOADING}
     *
     * <p>That is shorter than an edge's timeout.
     */
    private static final long LOGIN_MILLIS_MAX = 2_000;

    private static final long LOGIN_RETRY_MILLIS = 10;

    private static final Reply.Failure USERS_UNKNOWN =
            FailureKind.LOADING.failure("this node has not loaded the users yet");
    private static final Reply.Failure NEEDS_SIGNATURE =
            new Reply.Failure("NOAUTH this database accepts only signed REST requests");

    private final EdgeContext node;
    private final Session session;
    private final SessionParts parts;
    private final Login login;
    private final PipelineOrder order;
    private final CommandRunner runner;
    private final ClientState clientState;
    private final Backpressure backpressure;
    private boolean isAllowed;
    private @Nullable CacheLink link;
    // Null unless a login is waiting.
    private @Nullable Long loginDeadlineNanos;

    /** Offers an ordinary command to the session; returns false if it must be offered again. */
    public interface CommandRunner {
        boolean offer(Args line, ReplySink sink);
    }

    public EdgeCommands(
            EdgeContext node,
            Session session,
            SessionParts parts,
            Login login,
            PipelineOrder order,
            CommandRunner runner) {
        this.node = node;
        this.session = session;
        this.parts = parts;
        this.login = login;
        this.order = order;
        this.runner = runner;
        this.clientState = parts.client().clientState();
        this.backpressure = parts.client().backpressure();
    }

    /** Whether a command is for {@link #offer}. On a cache link every command is. */
    public boolean handles(Args line) {
        return link != null
                || (EdgeRequests.isEdgeCommand(line) && login.frontend().equals(Frontend.RESP));
    }

    /** Offers a command; returns false if it must be offered again after {@code Connection.resume}. */
    public boolean offer(Args line, ReplySink sink) {
        // A link counts as blocked only while CLIENT PAUSE holds its read, which must then be offered again.
        if (order.isSuspended() || (link == null && clientState.isBlocked())) {
            return backpressure.apply();
        }
        try {
            if (!EdgeRequests.isEdgeCommand(line)) {
                throw new CommandException("ERR a cache link accepts only MERIDIAN EDGE commands");
            }
            requireAllowed();
            String name = Casing.upper(line.textAt(NAME));
            return link == null ? offerToSession(name, line, sink) : offerToLink(link, name, line, sink);
        } catch (CommandException refused) {
            sink.reply(refused.reply());
            return true;
        }
    }

    private void requireAllowed() {
        if (!isAllowed) {
            node.edges().refusal(clientState.origin()).ifPresent(refusal -> {
                throw new CommandException(refusal);
            });
            isAllowed = true;
        }
    }

    private boolean offerToSession(String name, Args line, ReplySink sink) {
        // Only RAISE is independent of the commands before it.
        if (order.unanswered() > 0 && !name.equals("RAISE")) {
            return backpressure.apply();
        }
        switch (name) {
            case "LINK" -> {
                return openLink(line, sink);
            }
            case "HELLO" -> {
                clientState.touch();
                sink.reply(node.edges().hello(line, clientState.origin()));
            }
            case "CLIENT" -> sink.reply(client(line));
            case "SESSION" -> sink.reply(sessionState(line));
            case "RAISE" -> sink.reply(raise(line));
            case "HTTP" -> throw new CommandException("ERR MERIDIAN EDGE HTTP must be a connection's first command");
            case "READ", "PING", "HITS" ->
                throw new CommandException("ERR MERIDIAN EDGE " + name + " needs a cache link: send LINK first");
            default -> throw new CommandException("ERR unknown subcommand of MERIDIAN EDGE");
        }
        return true;
    }

    private boolean offerToLink(CacheLink open, String name, Args line, ReplySink sink) {
        open.heardFromEdge();
        switch (name) {
            case "READ" -> {
                requireArguments(line, 2, Integer.MAX_VALUE);
                return open.read(line.longAt(NAME + 1), Args.of(line.bytesFrom(NAME + 2)), sink);
            }
            case "PING" -> {
                requireArguments(line, 1, 1);
                open.ping(line.longAt(NAME + 1));
                sink.reply(Reply.OK);
            }
            case "HITS" -> {
                requireArguments(line, 3, 3);
                Hits hits = new Hits(line.longAt(NAME + 1), line.longAt(NAME + 2), line.longAt(NAME + 3));
                sink.reply(Reply.Int.of(open.report(hits)));
            }
            default -> throw new CommandException("ERR a cache link accepts only READ, PING and HITS");
        }
        return true;
    }

    private static void requireArguments(Args line, int min, int max) {
        int count = line.count() - NAME - 1;
        if (count < min || count > max) {
            throw new CommandException(Errors.wrongArity("MERIDIAN|EDGE"));
        }
    }

    /** {@code CLIENT address [server-name]}: both only restrict what the connection may do, so neither needs trust. */
    private Reply client(Args line) {
        requireArguments(line, 1, 2);
        ClientOrigin edge = clientState.origin();
        if (edge.edgeClient() != null) {
            throw new CommandException("ERR the client of this connection is already known");
        }
        InetSocketAddress address = Proxies.parseAddress(line.textAt(NAME + 1))
                .orElseThrow(() -> new CommandException("ERR expected an IP address with an optional port"));
        List<String> hosts = line.count() > NAME + 2 ? List.of(line.textAt(NAME + 2)) : List.of();
        ClientOrigins endpoints = new ClientOrigins(Proxies.NONE, node.links().domain());
        clientState.origin(endpoints.ofRequest(edge, List.of(), hosts).withEdgeClient(address));
        login.admit(Optional.ofNullable(login.currentAccess()));
        return Reply.OK;
    }

    private Reply sessionState(Args line) {
        requireArguments(line, 0, 0);
        Consistency level = parts.consistency().level();
        // The edge itself follows MERIDIAN CONSISTENCY, and prefers that level to the reported one.
        boolean isDefault = login.access()
                .filter(access -> access.level().isEmpty() && access.respLevel().equals(level))
                .isPresent();
        return new SessionState(
                        parts.consistency().tokenText(),
                        clientState.databaseId(),
                        clientState.selected(),
                        isDefault ? EdgeLevels.ofDefault(level) : EdgeLevels.ofChosen(level),
                        clientState.protocol())
                .toReply();
    }

    private Reply raise(Args line) {
        requireArguments(line, 1, 1);
        node.tokens().read(line.textAt(NAME + 1)).ifPresent(parts.consistency()::raise);
        return Reply.OK;
    }

    private boolean openLink(Args line, ReplySink sink) {
        Access access;
        try {
            access = authenticate(line);
        } catch (CommandException refused) {
            login.admit(Optional.empty());
            boolean isTransient = refused.reply().equals(RouterErrors.LOOKUP_PENDING)
                    || refused.reply().equals(USERS_UNKNOWN);
            if (isTransient && mayWaitForLogin()) {
                parts.client().loop().schedule(backpressure::releaseIfAllAnswered, LOGIN_RETRY_MILLIS);
                return backpressure.apply();
            }
            loginDeadlineNanos = null;
            throw refused;
        }
        CacheLink opened = new CacheLink(node, parts, login, runner, access);
        link = opened;
        order.suspend();
        // Without a local replica, this node sees the database's changes only once its upstreams know that it needs
        // them.
        var _ = node.remotes()
                .whenConfirmed(access.databaseId(), parts.routing().newest().routes())
                .thenRunAsync(
                        () -> {
                            order.resume();
                            sink.reply(opened.grant().toReply());
                            backpressure.releaseIfAllAnswered();
                        },
                        parts.client().loop()::run);
        return true;
    }

    /** Resets the session and logs in; throws CommandException if that is refused. */
    private Access authenticate(Args line) {
        int count = line.count() - NAME - 1;
        boolean isToken = count == 2 && line.isWord(NAME + 1, "TOKEN");
        session.reset();
        Reply result;
        if (isToken) {
            result = login.authenticateWithToken(line.bytesAt(NAME + 2));
        } else if (count == 3 && line.isWord(NAME + 1, "PASSWORD")) {
            result = login.authenticate(line.bytesAt(NAME + 2), line.bytesAt(NAME + 3));
        } else if (count == 1 && line.isWord(NAME + 1, "ANONYMOUS")) {
            result = Reply.OK;
        } else {
            result = new Reply.Failure("ERR expected LINK PASSWORD user password, LINK TOKEN token or LINK ANONYMOUS");
        }
        if (result instanceof Reply.Failure refusal) {
            throw new CommandException(refusal);
        }
        Access access = login.currentAccess();
        if (access == null) {
            throw new CommandException(RouterErrors.NO_AUTH);
        }
        if (access.isProvisional()) {
            throw new CommandException(USERS_UNKNOWN);
        }
        if (isToken && access.definition().access().requiresSignature()) {
            throw new CommandException(NEEDS_SIGNATURE);
        }
        return access;
    }

    private boolean mayWaitForLogin() {
        long now = parts.client().node().nanos();
        if (loginDeadlineNanos == null) {
            loginDeadlineNanos = now + TimeUnit.MILLISECONDS.toNanos(LOGIN_MILLIS_MAX);
        }
        return now - loginDeadlineNanos < 0;
    }

    /** Resets a cache link whose credential no longer grants the same. Returns whether this connection is a link. */
    public boolean checkLink() {
        if (link != null) {
            var _ = link.renew();
        }
        return link != null;
    }

    /** Called when the connection has closed. */
    public void close() {
        if (link != null) {
            link.close();
        }
    }
}
