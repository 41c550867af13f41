// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.netty.util.AsciiString;

/** The headers with which an edge node describes the client of a request in its tunnel. They mean nothing elsewhere. */
public final class EdgeHeaders {
    /** The client's IP address, with an optional port. Required exactly once. */
    public static final AsciiString CLIENT = AsciiString.cached("meridian-edge-client");

    /** Present if the client used TLS. */
    public static final AsciiString TLS = AsciiString.cached("meridian-edge-tls");

    /**
     * A session token that the client was given earlier; may be repeated. Unlike Upstash-Sync-Token, it does not change
     * the level of the request's reads.
     */
    public static final AsciiString SESSION = AsciiString.cached("meridian-edge-session");

    /** In a response: the id of the database in which the request's commands have written, or may have. */
    public static final AsciiString WROTE = AsciiString.cached("meridian-edge-wrote");

    private EdgeHeaders() {}
}
