// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.queue.common.QueueToken;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A query, split into the options that are meant for the queue and the part that belongs to the destination.
 *
 * @param rest as the client sent it
 */
record QueryOptions(List<Header> options, String rest) {
    static QueryOptions of(String rawQuery) {
        List<Header> options = new ArrayList<>();
        List<String> rest = new ArrayList<>();
        for (String parameter : rawQuery.split("&", -1)) {
            int equals = (parameter + "=").indexOf('=');
            String name = parameter.substring(0, equals);
            if (MessageOptions.hasPrefix(name, MessageOptions.PREFIX)) {
                String value = parameter.substring(Math.min(equals + 1, parameter.length()));
                options.add(new Header(decode(name), ForwardedHeaders.trim(decode(value))));
            } else if (!name.equals(QueueToken.PARAMETER)) {
                rest.add(parameter);
            }
        }
        options.forEach(ForwardedHeaders::checkSyntax);
        return new QueryOptions(options, String.join("&", rest));
    }

    /** Decodes to one character per byte, as in a header. */
    static String decode(String encoded) {
        try {
            return URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException _) {
            throw QueueError.INVALID.because("the request's URL has a malformed percent escape");
        }
    }
}
