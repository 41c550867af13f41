// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.meridian.engine.Casing;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks which host a certificate belongs to. Its signature is already verified, but the CA may also sign for
 * non-nodes, and no node may impersonate another.
 */
final class PeerCertificate {
    // Subject alternative name types (RFC 5280 §4.2.1.6).
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private PeerCertificate() {}

    /** Whether the peer presented a certificate for this host name or address. */
    static boolean isOf(String host, SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate && names(certificate, host);
        } catch (SSLPeerUnverifiedException | CertificateParsingException none) {
            return false;
        }
    }

    private static boolean names(X509Certificate certificate, String host) throws CertificateParsingException {
        Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return names.stream().anyMatch(name -> switch ((int) name.get(0)) {
            case DNS_NAME -> isHost((String) name.get(1), host);
            case IP_ADDRESS -> isAddress((String) name.get(1), host);
            default -> false;
        });
    }

    /** A wildcard matches exactly the first label of a name (RFC 6125 §6.4.3). */
    private static boolean isHost(String name, String host) {
        String wanted = Casing.lower(host);
        String pattern = Casing.lower(name);
        int dot = wanted.indexOf('.');
        return pattern.equals(wanted) || (dot > 0 && pattern.equals("*" + wanted.substring(dot)));
    }

    /** Compares IP addresses regardless of notation; never resolves a host name. */
    private static boolean isAddress(String address, String host) {
        try {
            return InetAddress.ofLiteral(address).equals(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException aName) {
            return false;
        }
    }
}
