// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.acl.AclUsers;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.edge.protocol.LinkGrant;
import io.meridian.router.edge.protocol.Progress;
import io.meridian.router.session.Login;
import io.meridian.router.session.SessionParts;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The connection over which an edge fills its cache for one credential, and learns what to drop from it. Confined to
 * the event loop.
 */
final class CacheLink {
    private final EdgeContext node;
    private final SessionParts parts;
    private final Login login;
    private final ClientState clientState;
    private final ProgressPushes progress;
    private final LinkReads reads;
    private final CacheLinks.OfDatabase shared;
    private final Access granted;
    // Empty if they could not be looked up; the link then ends with any change.
    private final Optional<Terms> terms;
    // The access at the last check of the terms.
    private Access checked;
    private boolean isClosed;

    /** What a new login with the link's credential gets. The edge's entries are valid as long as this is the same. */
    private record Terms(Bytes rights, Optional<Consistency> level, Database database) {}

    /** Turns a session that has just authenticated into a link. */
    CacheLink(EdgeContext node, SessionParts parts, Login login, EdgeCommands.CommandRunner runner, Access access) {
        this.node = node;
        this.parts = parts;
        this.login = login;
        this.clientState = parts.client().clientState();
        this.granted = access;
        this.checked = access;
        this.terms = termsOf(access).filter(_ -> access.isCurrent());
        this.progress = new ProgressPushes(node, parts, this::renew);
        this.reads = new LinkReads(parts, login, node.tokens(), runner, progress);
        clientState.protocol(3);
        clientState.library("LIB-NAME", "meridian-edge");
        parts.consistency().level(Consistency.EVENTUAL);
        parts.tracking().trackForLink();
        parts.quota().stopMeteringSocket();
        this.shared = node.links()
                .add(access.databaseId(), progress, parts.client().node().nanos());
        progress.pushSoon();
    }

    private Optional<Terms> termsOf(Access access) {
        try {
            return node.credentials()
                    .reopened(access)
                    .filter(now -> !now.isProvisional())
                    .map(now -> new Terms(now.rights(), now.level(), now.definition()));
        } catch (CommandException _) {
            // This node cannot tell whether the credential is valid.
            return Optional.empty();
        }
    }

    LinkGrant grant() {
        return new LinkGrant(
                granted.databaseId(),
                granted.database(),
                granted.user(),
                granted.level().map(EdgeLevels::ofChosen),
                EdgeLevels.ofDefault(granted.respLevel()),
                EdgeLevels.ofDefault(granted.restLevel()),
                granted.definition().access().allowList(),
                node.links().domain(),
                parts.quota().commandsAllowed(),
                OptionalLong.of(AclUsers.hashOfRights(granted.rights())));
    }

    /**
     * Returns whether the credential still grants the same, and resets the link if not. An ordinary connection outlasts
     * the removal of its password, but a link admits new clients.
     */
    boolean renew() {
        Access now = login.currentAccess();
        if (isClosed || (now != null && checked.isCurrent())) {
            return !isClosed;
        }
        if (now != null && terms.isPresent() && terms.equals(termsOf(now))) {
            checked = now;
            return true;
        }
        close();
        parts.client().connection().push(Progress.RESET);
        parts.client().connection().closeAfterReply();
        return false;
    }

    void heardFromEdge() {
        clientState.touch();
        progress.heardFromEdge();
    }

    /** See {@link LinkReads#offer}. */
    boolean read(long number, Args line, ReplySink sink) {
        if (!renew()) {
            throw new CommandException(RouterErrors.NO_AUTH);
        }
        return reads.offer(number, line, sink);
    }

    void ping(long id) {
        progress.ping(id);
    }

    /** Meters hits as reads, and returns how many more the database's quotas allow. */
    long report(Hits reported) {
        if (reads.hasFilled()) {
            Hits plausible = shared.plausible(reported, parts.client().node().nanos());
            Hits counted = plausible.limitedTo(parts.quota().chargeServed(plausible.count()));
            parts.quota().traffic().servedByEdge(counted.count(), counted.receivedBytes(), counted.sentBytes());
        }
        return parts.quota().commandsAllowed();
    }

    void close() {
        isClosed = true;
        progress.close();
        node.links().remove(granted.databaseId(), progress);
    }
}
