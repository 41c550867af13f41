// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.common.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/** Replaces the fields that a publisher has marked as secret by {@code REDACTED:} and their SHA-256. */
public final class Redaction {
    private Redaction() {}

    /** A message as it may be shown. A header is also hidden where a callback forwards it. */
    public static MessageSpec apply(MessageSpec spec) {
        Redacted fields = spec.redacted();
        if (fields.isEmpty()) {
            return spec;
        }
        Function<Callback, Callback> hide =
                callback -> new Callback(apply(fields, callback.target()), callback.delayMillis());
        return spec.withBody(body(fields, spec.body()))
                .withTarget(apply(fields, spec.target()))
                .withCallbacks(spec.callback().map(hide), spec.failureCallback().map(hide));
    }

    private static Target apply(Redacted fields, Target target) {
        return target.withHeaders(headers(fields, target.headers()));
    }

    public static Bytes body(Redacted fields, Bytes body) {
        return fields.body() && !body.isEmpty() ? Bytes.of(placeholderOf(body)) : body;
    }

    public static List<Header> headers(Redacted fields, List<Header> headers) {
        return headers.stream()
                .map(header -> fields.hidesHeader(header.name()) ? hidden(header) : header)
                .toList();
    }

    private static Header hidden(Header header) {
        return new Header(header.name(), placeholderOf(Bytes.of(header.value().getBytes(StandardCharsets.ISO_8859_1))));
    }

    private static String placeholderOf(Bytes secret) {
        return "REDACTED:" + Sha256.hexOf(secret);
    }
}
