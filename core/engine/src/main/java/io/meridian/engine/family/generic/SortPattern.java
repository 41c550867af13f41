// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.StringValue;
import java.util.Optional;
import java.util.function.Function;

/**
 * A BY or GET pattern of SORT. It maps an element to the string at the key formed by substituting the element for the
 * star, to a hash field named after an arrow, or to the element itself (sort.c, lookupKeyByPattern).
 */
final class SortPattern {
    private static final int NONE = -1;

    private final boolean isElement;
    private final int star;
    // The parts of the key name before and after the element.
    private final Bytes prefix;
    private final Bytes suffix;
    private final Optional<Bytes> field;

    SortPattern(Bytes pattern) {
        // Redis searches for the star and the arrow only up to the first zero byte, but keeps the rest in the names.
        Bytes visible = pattern.beforeZero();
        this.isElement = visible.isWord("#");
        this.star = indexOfStar(visible);
        int afterStar = star + 1;
        int arrow = star == NONE ? NONE : indexOfArrow(visible, afterStar);
        this.prefix = pattern.slice(0, Math.max(0, star));
        this.suffix = pattern.slice(afterStar, arrow == NONE ? pattern.length() : arrow);
        this.field = arrow == NONE ? Optional.empty() : Optional.of(pattern.slice(arrow + 2, pattern.length()));
    }

    private static int indexOfStar(Bytes text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.at(i) == '*') {
                return i;
            }
        }
        return NONE;
    }

    /** A trailing arrow is part of the key name. */
    private static int indexOfArrow(Bytes text, int from) {
        for (int i = from; i + 1 < text.length(); i++) {
            if (text.at(i) == '-' && text.at(i + 1) == '>') {
                return i + 2 < text.length() ? i : NONE;
            }
        }
        return NONE;
    }

    /** Whether the pattern has no star, so that it defines no order and is never looked up. */
    boolean isConstant() {
        return star == NONE;
    }

    /** The length of the key name looked up for an element; 0 if there is no lookup. */
    int nameBytes(Bytes element) {
        return isConstant() ? 0 : prefix.length() + element.length() + suffix.length();
    }

    /**
     * Looks up an element. Empty if the key or field is missing, or the key has the wrong type.
     *
     * @param content {@link StringValue#bytes} for a reply, {@link StringValue#peek} for a comparison
     */
    Optional<Bytes> find(KeyspaceView keys, Bytes element, Function<StringValue, Bytes> content) {
        if (isElement) {
            return Optional.of(element);
        }
        if (isConstant()) {
            return Optional.empty();
        }
        byte[] name = new byte[nameBytes(element)];
        prefix.copyTo(name, 0);
        element.copyTo(name, prefix.length());
        suffix.copyTo(name, prefix.length() + element.length());
        return keys.find(Bytes.of(name)).flatMap(value -> switch (value) {
            case StringValue string when field.isEmpty() -> Optional.of(content.apply(string));
            case HashValue hash
            when field.isPresent() -> Optional.ofNullable(hash.visibleIn(keys).get(field.get()));
            default -> Optional.empty();
        });
    }
}
