// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's certificate files and TLS requirements.
 *
 * @param authorities the file with the CA certificates that sign node certificates
 * @param clients whether TLS is optional or required for clients
 * @param betweenNodes whether nodes use mutual TLS with each other
 * @param ofClientPorts replaces the node's certificate on those ports
 */
public record TlsSettings(
        Path certificate,
        Path key,
        Path authorities,
        ForClients clients,
        boolean betweenNodes,
        Optional<Pair> ofClientPorts) {
    /** The files of a certificate and its key. */
    public record Pair(Path certificate, Path key) {}

    /** With one certificate for all ports. */
    public TlsSettings(Path certificate, Path key, Path authorities, ForClients clients, boolean betweenNodes) {
        this(certificate, key, authorities, clients, betweenNodes, Optional.empty());
    }

    /** What the client ports accept. */
    public enum ForClients {
        /** TLS and plaintext. */
        OFFERED,
        /** TLS only. */
        REQUIRED
    }
}
