// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.common.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/** Replaces the fields that a publisher has marked as secret by {@code REDACTED:} and their SHA-256. */
public final class Redaction {
    public static final String BODY = "body";
    public static final String ALL_HEADERS = "header";

    private Redaction() {}

    /** The entry of {@link MessageSpec#redacted} that hides one header. */
    public static String ofHeader(String name) {
        return ALL_HEADERS + "[" + name + "]";
    }

    /** A message as it may be shown. A header is also hidden where a callback forwards it. */
    public static MessageSpec apply(MessageSpec spec) {
        List<String> fields = spec.redacted();
        if (fields.isEmpty()) {
            return spec;
        }
        Function<Callback, Callback> hide =
                callback -> new Callback(apply(fields, callback.target()), callback.delayMillis());
        return spec.withBody(body(fields, spec.body()))
                .withTarget(apply(fields, spec.target()))
                .withCallbacks(spec.callback().map(hide), spec.failureCallback().map(hide));
    }

    private static Target apply(List<String> fields, Target target) {
        return target.withHeaders(headers(fields, target.headers()));
    }

    public static Bytes body(List<String> fields, Bytes body) {
        return fields.contains(BODY) && !body.isEmpty() ? Bytes.of(placeholderOf(body)) : body;
    }

    public static List<Header> headers(List<String> fields, List<Header> headers) {
        return headers.stream()
                .map(header -> hides(fields, header.name()) ? hidden(header) : header)
                .toList();
    }

    private static boolean hides(List<String> fields, String name) {
        return fields.contains(ALL_HEADERS) || fields.stream().anyMatch(ofHeader(name)::equalsIgnoreCase);
    }

    private static Header hidden(Header header) {
        return new Header(header.name(), placeholderOf(Bytes.of(header.value().getBytes(StandardCharsets.ISO_8859_1))));
    }

    private static String placeholderOf(Bytes secret) {
        return "REDACTED:" + Sha256.hexOf(secret);
    }
}
