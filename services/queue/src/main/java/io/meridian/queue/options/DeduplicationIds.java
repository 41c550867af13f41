// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.options;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.queue.common.Sha256;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Derives deduplication ids from messages. */
final class DeduplicationIds {
    private DeduplicationIds() {}

    /** Covers the destination, the body and the forwarded headers, whatever the order and case of their names. */
    static String ofContent(MessageSpec spec) {
        List<String> parts = new ArrayList<>(List.of(spec.target().url()));
        spec.target().headers().stream()
                .map(header -> new Header(header.name().toLowerCase(Locale.ROOT), header.value()))
                .sorted(Comparator.comparing(Header::name))
                .forEach(header -> parts.add(header.name() + ":" + header.value()));
        return hashOf(parts, spec.body());
    }

    /**
     * Covers the message too, so that a key which is reused by mistake drops no different message. It leaves out the
     * headers, because a repeated request often has a new trace id.
     */
    static String ofIdempotencyKey(String key, int position, MessageSpec spec) {
        List<String> parts = List.of(
                key,
                Integer.toString(position),
                spec.target().url(),
                spec.target().method(),
                spec.queue());
        return hashOf(parts, spec.body());
    }

    /** The encoding is unambiguous, because a hash has a fixed length and no part contains a line break. */
    private static String hashOf(List<String> parts, Bytes body) {
        return Sha256.hexOf(Bytes.of(Sha256.hexOf(body) + String.join("\n", parts)));
    }
}
