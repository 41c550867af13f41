// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.netty.util.AsciiString;

/** The headers with which an edge node describes the client of a request in its tunnel. They mean nothing elsewhere. */
public final class EdgeHeaders {
    /** The client's IP address, with an optional port. Required exactly once. */
    public static final AsciiString CLIENT = AsciiString.cached("meridian-edge-client");

    /** Present if the client used TLS. */
    public static final AsciiString TLS = AsciiString.cached("meridian-edge-tls");

    private EdgeHeaders() {}
}
