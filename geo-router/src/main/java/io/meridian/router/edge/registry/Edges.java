// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.registry;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.metadata.AddressList;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.edge.protocol.EdgeHello;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Decides who may use {@code MERIDIAN EDGE} at this node, and answers the probes of edges. Safe for any thread. */
public final class Edges {
    private static final Reply.Failure NOT_ALLOWED = new Reply.Failure(
            "NOPERM this address may not use MERIDIAN EDGE: add it to 'edges.allowed-ips' at the origin");

    private final EdgeRegistry registry;
    private final Audit audit;
    private volatile AddressList allowed = AddressList.EMPTY;
    private volatile BooleanSupplier isReady = () -> false;

    public Edges(LongSupplier nanos, Audit audit) {
        this.registry = new EdgeRegistry(nanos);
        this.audit = audit;
    }

    /**
     * Sets the node's rules. Call it before the RESP port opens.
     *
     * @param allowedIps if empty, every address is allowed
     * @param readiness must be fast and never block
     */
    public void configure(AddressList allowedIps, BooleanSupplier readiness) {
        allowed = allowedIps;
        isReady = readiness;
    }

    /** The error for a peer that may not act as an edge; empty if it may. A refusal is audited. */
    public Optional<Reply.Failure> refusal(ClientOrigin peer) {
        InetSocketAddress address = peer.address();
        if (allowed.isEmpty() || (address != null && allowed.contains(address.getAddress()))) {
            return Optional.empty();
        }
        audit.record(AuditEvent.deniedLogin("", peer.addressText(), "meridian edge")
                .ended(AuditEvent.Result.DENIED, "address not allowed"));
        return Optional.of(NOT_ALLOWED);
    }

    /** Answers the probe of a peer that has passed {@link #refusal}. Throws CommandException if it is invalid. */
    public Reply hello(Args line, ClientOrigin peer) {
        EdgeHello hello = EdgeHello.parse(line);
        InetSocketAddress address = peer.address();
        if (address != null) {
            registry.record(hello, address.getAddress());
        }
        return new EdgeHello.Response(EdgeHello.PROTOCOL, isReady.getAsBoolean()).toReply();
    }

    public EdgeRegistry registry() {
        return registry;
    }
}
