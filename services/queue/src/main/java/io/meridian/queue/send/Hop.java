// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.DestinationUrl;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.destination.Destination;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where an attempt sends its request: to the message's URL, or to the target of a redirect.
 *
 * @param headers the forwarded headers that this URL may see
 * @param redirects how many have led here
 */
record Hop(String url, List<Header> headers, boolean mayRedirect, int redirects) {
    /**
     * Limit (messages): Destination's response: redirects, if they are followed | {REDIRECTS_MAX} | The attempt fails
     */
    private static final int REDIRECTS_MAX = 5;

    private static final int QUOTED_CHARS_MAX = 300;
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:");

    static Hop firstOf(Delivery delivery, QueuePolicy policy) {
        Target target = delivery.message().spec().target();
        return new Hop(
                target.url(), delivery.headers(), target.followsRedirects().orElse(policy.followsRedirects()), 0);
    }

    static boolean isRedirect(HttpResponse head) {
        return head.status().codeClass() == HttpStatusClass.REDIRECTION
                && head.headers().contains(HttpHeaderNames.LOCATION);
    }

    /** The error for a redirect that is not followed; empty if it is. */
    Optional<String> refusalOf(HttpResponse redirect) {
        String target = targetOf(redirect);
        int status = redirect.status().code();
        return reasonAgainst(status, target)
                .map(reason -> "the redirect (" + status + ") to " + quoted(target) + " was not followed: " + reason);
    }

    private Optional<String> reasonAgainst(int status, String target) {
        if (status != 307 && status != 308) {
            return Optional.of("only 307 and 308 keep the method and the body; publish to the final URL");
        }
        if (!mayRedirect) {
            return Optional.of("publish to the final URL, or with Upstash-Follow-Redirects: true");
        }
        if (redirects == REDIRECTS_MAX) {
            return Optional.of("there are more than " + REDIRECTS_MAX + " in a row");
        }
        try {
            boolean isTls = Destination.parse(target).url().isTls();
            return isTls || !DestinationUrl.parse(url).isTls() ? Optional.empty() : Optional.of("it leaves TLS");
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    /** Follows a redirect without a refusal. Any forwarded header may be a credential, so none leaves its origin. */
    Hop next(HttpResponse redirect) {
        String target = targetOf(redirect);
        // The Host header omits a default port, so an upgrade from HTTP to HTTPS counts as the same origin.
        boolean isSameOrigin = DestinationUrl.parse(target)
                .hostHeader()
                .equals(DestinationUrl.parse(url).hostHeader());
        List<Header> kept = headers.stream()
                .filter(header ->
                        isSameOrigin || header.name().matches("(?i)Content-(Type|Encoding)|Upstash-Workflow-.*"))
                .toList();
        return new Hop(target, kept, true, redirects + 1);
    }

    /** Adds to an error the redirect that has led to it. */
    String describe(String error) {
        return redirects == 0 ? error : "after a redirect to " + quoted(url) + ": " + error;
    }

    /** RFC 3986, section 5.2. {@link URI} gets only the paths, because it refuses queries that servers accept. */
    private String targetOf(HttpResponse redirect) {
        String location = ForwardedHeaders.textOf(redirect.headers().get(HttpHeaderNames.LOCATION, ""));
        if (SCHEME.matcher(location).lookingAt()) {
            return location;
        }
        DestinationUrl base = DestinationUrl.parse(url);
        String scheme = base.isTls() ? "https:" : "http:";
        if (location.startsWith("/")) {
            return scheme + (location.startsWith("//") ? "" : "//" + base.hostHeader()) + location;
        }
        String basePath = pathOf(base.requestTarget());
        String path = pathOf(location);
        try {
            return scheme + "//" + base.hostHeader()
                    + (path.isEmpty()
                            ? basePath
                            : URI.create(basePath).resolve(path).toString())
                    + location.substring(path.length());
        } catch (IllegalArgumentException _) {
            // It is then refused as an invalid URL.
            return location;
        }
    }

    private static String pathOf(String reference) {
        return reference.split("[?#]", 2)[0];
    }

    private static String quoted(String url) {
        return url.length() > QUOTED_CHARS_MAX ? url.substring(0, QUOTED_CHARS_MAX) + "..." : url;
    }
}
