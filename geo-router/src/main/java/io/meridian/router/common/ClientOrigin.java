// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.metadata.AccessPolicy;
import io.meridian.router.audit.AuditEvent;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a client is and how it reached the node: what a database checks besides the credential.
 *
 * @param address the client's own, even if it connected through a trusted proxy; null if it is unknown
 * @param endpoints the databases that its TLS server name and its Host header name below the wildcard domain
 * @param isUnsigned whether it sent a REST request with a bearer token
 * @param edgeClient the address of the client behind an edge node, as that edge reports it; null without an edge.
 *     Anybody can run an edge, so this only restricts further, and {@code address} is the edge's
 */
public record ClientOrigin(
        @Nullable InetSocketAddress address,
        List<String> endpoints,
        boolean isUnsigned,
        @Nullable InetSocketAddress edgeClient) {
    public static final ClientOrigin UNKNOWN = at(null);

    /** Why a database refuses a valid credential. */
    public enum Refusal {
        ADDRESS("address not allowed"),
        ENDPOINT("endpoint of another database"),
        UNSIGNED("request not signed");

        private final String reason;

        Refusal(String reason) {
            this.reason = reason;
        }
    }

    public ClientOrigin {
        endpoints = List.copyOf(endpoints);
    }

    /** A client that is not behind an edge. */
    public ClientOrigin(@Nullable InetSocketAddress address, List<String> endpoints, boolean isUnsigned) {
        this(address, endpoints, isUnsigned, null);
    }

    /** A client to which only the allow-list applies. */
    public static ClientOrigin at(@Nullable InetSocketAddress address) {
        return new ClientOrigin(address, List.of(), false);
    }

    public ClientOrigin withUnsigned(boolean unsigned) {
        return new ClientOrigin(address, endpoints, unsigned, edgeClient);
    }

    public ClientOrigin withEdgeClient(InetSocketAddress client) {
        return new ClientOrigin(address, endpoints, isUnsigned, client);
    }

    /**
     * Why the database refuses this client; empty if it does not. Except for {@link Refusal#UNSIGNED}, the client must
     * be answered as if its credential were wrong, so that a stolen one cannot be tested from outside.
     */
    public Optional<Refusal> refusal(String database, AccessPolicy policy) {
        if (!policy.allows(address == null ? null : address.getAddress())
                || (edgeClient != null && !policy.allows(edgeClient.getAddress()))) {
            return Optional.of(Refusal.ADDRESS);
        }
        for (int i = 0; i < endpoints.size(); i++) {
            if (!endpoints.get(i).equals(database)) {
                return Optional.of(Refusal.ENDPOINT);
            }
        }
        return isUnsigned && policy.requiresSignature() ? Optional.of(Refusal.UNSIGNED) : Optional.empty();
    }

    /** The audit event for a refusal. */
    public AuditEvent denied(Access access, String what, Refusal refusal) {
        return denied(access, what, refusal.reason);
    }

    /** The audit event for a valid credential that was refused for another reason. */
    public AuditEvent denied(Access access, String what, String reason) {
        return new AuditEvent(
                AuditEvent.Kind.LOGIN,
                access.user(),
                access.database(),
                auditText(),
                what,
                AuditEvent.Result.DENIED,
                reason);
    }

    /** The address as {@code "192.0.2.7:51312"} or {@code "[::1]:51312"}; empty if it is unknown. */
    public String addressText() {
        return address == null ? "" : NetUtil.toSocketAddressString(address);
    }

    /** Like {@link #addressText}, but {@code "192.0.2.7 via 10.0.0.7:51312"} for the client of an edge. */
    public String auditText() {
        return edgeClient == null
                ? addressText()
                : NetUtil.toAddressString(edgeClient.getAddress()) + " via " + addressText();
    }
}
