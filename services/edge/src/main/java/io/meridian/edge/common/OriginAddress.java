// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import io.meridian.metadata.HostPort;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The RESP port of a node, or of a load balancer in front of nodes. */
public record OriginAddress(HostPort at, boolean hasTls) {
    private static final int DEFAULT_PORT = 6379;
    private static final Pattern URL = Pattern.compile("(?i)redis(?<tls>s?)://(?<host>[^@/]+?)(?<port>:[0-9]+)?/?");

    /** Throws IllegalArgumentException for an invalid URL, without quoting it: it may contain a password. */
    public static OriginAddress parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected redis://HOST:PORT or rediss://HOST:PORT");
        }
        String port = parts.group("port");
        HostPort at = HostPort.parse(parts.group("host") + (port == null ? ":" + DEFAULT_PORT : port));
        if (at.port() == 0) {
            throw new IllegalArgumentException("an origin's port cannot be 0");
        }
        return new OriginAddress(at, !parts.group("tls").isEmpty());
    }

    @Override
    public String toString() {
        return (hasTls ? "rediss://" : "redis://") + at;
    }
}
