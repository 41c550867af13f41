// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads the items of a message in order, and throws CorruptBytesException if one is missing or of another type. Later
 * versions may append items.
 */
final class Fields {
    private final Iterator<Reply> items;

    Fields(Reply message) {
        if (!(message instanceof Reply.Aggregate aggregate)) {
            throw new CorruptBytesException("an origin's message is not an array");
        }
        this.items = aggregate.items().iterator();
    }

    Bytes bytes() {
        return next(Reply.Bulk.class).bytes();
    }

    String text() {
        return bytes().toString();
    }

    /** A text that is empty on the wire if it is absent. */
    Optional<String> optionalText() {
        return Optional.of(text()).filter(text -> !text.isEmpty());
    }

    long number() {
        return next(Reply.Int.class).value();
    }

    /** A number that earlier versions do not send. */
    OptionalLong appendedNumber() {
        return items.hasNext() ? OptionalLong.of(number()) : OptionalLong.empty();
    }

    Consistency level() {
        return levelOf(text());
    }

    static Consistency levelOf(String text) {
        try {
            return Consistency.parse(text);
        } catch (IllegalArgumentException _) {
            throw new CorruptBytesException("an origin's message has an unknown consistency level");
        }
    }

    private <T extends Reply> T next(Class<T> type) {
        Reply item = items.hasNext() ? items.next() : Reply.NIL;
        if (!type.isInstance(item)) {
            throw new CorruptBytesException("an origin's message lacks an item of type " + type.getSimpleName());
        }
        return type.cast(item);
    }
}
