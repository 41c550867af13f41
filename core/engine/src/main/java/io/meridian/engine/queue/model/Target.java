// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Casing;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.codec.Codec;
import java.util.List;
import java.util.Optional;

/**
 * Where and how a request is sent.
 *
 * @param url a valid HTTP URL or, in a {@link Publication}, the name of a URL group
 * @param headers those to forward, without their prefix, and Content-Type
 * @param timeoutMillis of one attempt; 0 for the database's limit
 * @param retries the attempts after the first
 * @param retryDelay a valid expression; empty for the default back-off
 * @param followsRedirects whether 307 and 308 are followed; empty for the database's setting
 */
public record Target(
        String url,
        String method,
        List<Header> headers,
        long timeoutMillis,
        int retries,
        String retryDelay,
        @Codec.FromLevel(FeatureLevels.LEVEL_4) Optional<Boolean> followsRedirects) {
    public static final int DEFAULT_RETRIES = 3;

    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS");

    public Target(String url, String method, List<Header> headers, long timeoutMillis, int retries, String retryDelay) {
        this(url, method, headers, timeoutMillis, retries, retryDelay, Optional.empty());
    }

    /** A POST with the default options. */
    public static Target of(String url) {
        return new Target(url, "POST", List.of(), 0, DEFAULT_RETRIES, "");
    }

    /** Parses a method in any case, or throws {@link QueueError#INVALID}. */
    public static String methodOf(String text) {
        String method = Casing.upper(text);
        if (!METHODS.contains(method)) {
            throw QueueError.INVALID.because("invalid method: expected one of " + String.join(", ", METHODS));
        }
        return method;
    }

    public boolean namesGroup() {
        return !DestinationUrl.isUrl(url);
    }

    /** The host and port, as they are written in the URL. */
    public String authority() {
        int start = url.indexOf("://") + "://".length();
        int end = start;
        while (end < url.length() && "/?#".indexOf(url.charAt(end)) < 0) {
            end++;
        }
        return Casing.lower(url.substring(start, end));
    }

    /** The host and port, which are the same however the URL spells them. It is cheaper than {@link DestinationUrl}. */
    String hostAndPort() {
        String authority = authority();
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        String defaultPort = url.indexOf("://") == "https".length() ? "443" : "80";
        int digits = colon + 1;
        while (hasPort && authority.startsWith("0", digits)) {
            digits++;
        }
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host) + ":"
                + (hasPort ? authority.substring(digits) : defaultPort);
    }

    public Target withUrl(String other) {
        return new Target(other, method, headers, timeoutMillis, retries, retryDelay, followsRedirects);
    }

    public Target withHeaders(List<Header> others) {
        return new Target(url, method, others, timeoutMillis, retries, retryDelay, followsRedirects);
    }

    public Target withRetries(int count, String delay) {
        return new Target(url, method, headers, timeoutMillis, count, delay, followsRedirects);
    }

    public Target withFollowsRedirects(Optional<Boolean> follows) {
        return new Target(url, method, headers, timeoutMillis, retries, retryDelay, follows);
    }
}
