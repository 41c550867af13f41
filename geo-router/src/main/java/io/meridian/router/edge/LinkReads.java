// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.ExpiryQuery;
import io.meridian.engine.entry.Replica;
import io.meridian.router.common.ReplySink;
import io.meridian.router.consistency.LastRead;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.session.Login;
import io.meridian.router.session.SessionParts;
import io.meridian.router.token.SessionToken;
import io.meridian.router.token.SessionTokens;
import java.util.HashSet;
import java.util.Set;

/**
 * Runs a cache link's reads like any client's, and turns their replies into {@link Fill}s. Confined to the event loop.
 *
 * <p>A read never waits for a session token, because all clients with the credential share the link. The edge compares
 * the tokens itself.
 */
final class LinkReads {

    private final SessionParts parts;
    private final Login login;
    private final SessionTokens tokens;
    private final EdgeCommands.CommandRunner runner;
    private final ProgressPushes progress;
    private boolean hasFilled;

    LinkReads(
            SessionParts parts,
            Login login,
            SessionTokens tokens,
            EdgeCommands.CommandRunner runner,
            ProgressPushes progress) {
        this.parts = parts;
        this.login = login;
        this.tokens = tokens;
        this.runner = runner;
        this.progress = progress;
    }

    /** Whether the edge has been given anything that it could serve. */
    boolean hasFilled() {
        return hasFilled;
    }

    /** Returns false if the read must be offered again; throws if its reply could not be cached. */
    boolean offer(long number, Args line, ReplySink sink) {
        Command command = parts.client().node().commands().require(line);
        if (!EdgeRequests.isCacheable(command, line)) {
            throw new CommandException(notCacheable("the command's reply depends on more than its keys"));
        }
        GroupRoute route = routeOf(command, line);
        String group = route.name();
        DatabasePosition before = progress.position();
        DatabasePosition.InGroup followed = before.in(group)
                .orElseThrow(() -> new CommandException(notCacheable("this node does not follow group " + group)));
        if (followed.delivered().index() < progress.promisedIndex(group)) {
            // The edge would take the old state for the one in the last push.
            progress.pushSoon();
            throw new CommandException(notCacheable("this node has switched to a replica that is further behind"));
        }
        if (followed.delivered().index() < watchedIndex(route)) {
            throw new CommandException(notCacheable("this node is behind the state that an open WATCH has seen"));
        }
        select(number);
        ExpiryQuery.mark(line);
        int requestBytes = line.byteCount();
        return runner.offer(line, reply -> sink.reply(fill(reply, before, followed, requestBytes)));
    }

    /** A client starts in number 0, and needs the right to SELECT for any other. */
    private void select(long number) {
        if (number != 0) {
            Args line = Args.of("SELECT", Long.toString(number));
            login.check(parts.client().node().commands().require(line), line);
        }
        parts.client().clientState().select(Math.clamp(number, -1, Integer.MAX_VALUE));
    }

    /** An edge serves a fill to sessions too, which must see nothing older than this; see {@code OpenWatches}. */
    private long watchedIndex(GroupRoute route) {
        Replica.ReadPosition watched =
                route.watches().newest(parts.client().clientState().databaseId());
        return watched == null ? 0 : route.view().minIndexOf(watched.incarnation(), watched.index());
    }

    private GroupRoute routeOf(Command command, Args line) {
        RoutedLayout layout = parts.routing().newest();
        Set<GroupRoute> routes = new HashSet<>();
        command.spec().forEachKey(line, at -> routes.add(layout.of(line.bytesAt(at))));
        if (routes.size() != 1) {
            throw new CommandException(notCacheable("its keys are not in one group"));
        }
        return routes.iterator().next();
    }

    private Reply fill(Reply packed, DatabasePosition before, DatabasePosition.InGroup followed, int requestBytes) {
        ExpiryQuery.Result result = ExpiryQuery.Result.of(packed).orElse(null);
        if (result == null) {
            return packed instanceof Reply.Failure ? packed : notCacheable("the expiry of its keys is uncertain");
        }
        LastRead last = parts.consistency().lastRead();
        if (!hasSeenAll(last, followed)) {
            return notCacheable("it was read from a replica that is behind this node");
        }
        long bytesMax = Math.min(Fill.REPLY_BYTES_MAX, parts.quota().replyBytesMax());
        long replyBytes = ReplySize.onWire(result.reply(), bytesMax);
        if (replyBytes > bytesMax) {
            return Fill.TOO_LARGE;
        }
        hasFilled = true;
        parts.quota().traffic().servedByEdge(0, requestBytes, replyBytes);
        if (last.index() > progress.promisedIndex(last.group())) {
            progress.pushSoon();
        }
        SessionToken covered = before.token();
        return new Fill(
                        result.reply(),
                        result.ttlMillis(),
                        tokens.write(covered),
                        tokens.write(parts.consistency().seen().with(covered)),
                        last.stalenessMillis(),
                        last.region(),
                        last.node())
                .toReply();
    }

    /**
     * Whether a read saw every change that was delivered before its keys were tracked. At the same index, another node
     * may have been in the middle of that entry.
     */
    private static boolean hasSeenAll(LastRead read, DatabasePosition.InGroup followed) {
        long delivered = followed.delivered().index();
        return read.group().equals(followed.delivered().group())
                && (read.node().equals(followed.node()) ? read.index() >= delivered : read.index() > delivered);
    }

    private static Reply.Failure notCacheable(String reason) {
        return new Reply.Failure("ERR not cacheable: " + reason);
    }
}
