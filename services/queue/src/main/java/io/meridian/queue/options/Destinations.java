// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import io.meridian.engine.queue.model.DestinationUrl;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.queue.api.QueueCall;
import java.util.Optional;

/** Checks the URLs that a request asks the queue to call. */
public final class Destinations {
    private Destinations() {}

    /**
     * Returns a URL if it is valid and the database may send to it, and otherwise refuses the request with status 400.
     *
     * @param what names the URL in the error, such as "callback url"
     */
    public static String require(QueueCall call, String what, String url) {
        var _ = DestinationUrl.parse(what, url);
        Optional<String> refusal = call.refusalOf(url);
        if (refusal.isPresent()) {
            throw QueueError.INVALID.because("invalid " + what + ": " + refusal.get());
        }
        return url;
    }

    /** Like {@link #require}, but also accepts the name of a URL group, which need not exist. */
    static String requireUrlOrGroup(QueueCall call, String destination) {
        if (destination.equals("api/llm") || destination.startsWith("api/llm?")) {
            throw QueueError.INVALID.because(
                    "api/llm is not supported, because this server hosts no models; publish to a provider's URL");
        }
        return Names.isValid(destination) ? destination : require(call, "destination url", destination);
    }
}
