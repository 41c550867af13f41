// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.common.EdgeSettings;
import io.meridian.engine.Casing;
import io.meridian.rest.message.RestRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directives of a request's Cache-Control header (RFC 9111 §5.2.1). Unknown and malformed ones are ignored.
 *
 * @param maxAgeMillis how stale a reply may be while no origin answers
 */
record CacheControl(boolean isNoCache, long maxAgeMillis) {
    private static final CacheControl DEFAULT = new CacheControl(false, EdgeSettings.DEFAULT_MAX_AGE.toMillis());
    private static final Pattern MAX_AGE = Pattern.compile("max-age=\"?([0-9]{1,15})\"?");

    static CacheControl of(RestRequest request) {
        HttpHeaders headers = request.headers();
        if (!headers.contains(HttpHeaderNames.CACHE_CONTROL) || isFromFetch(request)) {
            return DEFAULT;
        }
        boolean isNoCache = false;
        long maxAgeMillis = DEFAULT.maxAgeMillis();
        for (String part :
                String.join(",", headers.getAll(HttpHeaderNames.CACHE_CONTROL)).split(",", -1)) {
            String directive = Casing.lower(part.strip());
            isNoCache |= directive.equals("no-cache") || directive.equals("no-store");
            Matcher maxAge = MAX_AGE.matcher(directive);
            if (maxAge.matches()) {
                maxAgeMillis = TimeUnit.SECONDS.toMillis(Long.parseLong(maxAge.group(1)));
            }
        }
        return new CacheControl(isNoCache, maxAgeMillis);
    }

    /**
     * Whether the request has the headers that {@code fetch} adds by itself for {@code cache: "no-store"}. That is the
     * default of {@code @upstash/redis}, which could otherwise never use the cache.
     */
    private static boolean isFromFetch(RestRequest request) {
        HttpHeaders headers = request.headers();
        return request.method().equals(HttpMethod.POST)
                && headers.contains(HttpHeaderNames.PRAGMA, HttpHeaderValues.NO_CACHE, false)
                && headers.contains(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE, false);
    }
}
