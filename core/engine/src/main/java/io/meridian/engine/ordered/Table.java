// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;

/**
 * Declares the hidden keys that start with one tag, and the type of their values.
 *
 * @param tag from 1 to 254, and never reused; {@link Alarms} has 0
 */
public record Table<V>(int tag, Class<V> type, Codec<V> codec) {
    /** The tag of the table whose only row is {@link HiddenKeyspace#SECRETS}. */
    public static final int SECRETS_TAG = 2;

    /** Reserved for the key that marks a copy as incomplete while the database moves. */
    public static final int INCOMPLETE_TAG = 255;

    public Table {
        if (tag < Alarms.TAG || tag >= INCOMPLETE_TAG) {
            throw new IllegalArgumentException("no table can have the tag " + tag);
        }
    }

    /** Whether a hidden key is one of this table. */
    public boolean has(Bytes hiddenKey) {
        return !hiddenKey.isEmpty() && (hiddenKey.at(0) & 0xFF) == tag;
    }

    /** The hidden key of a row. */
    public Bytes keyOf(Key key) {
        return key.in(tag);
    }

    /** The key of a row, given its hidden key. */
    public static Key keyIn(Bytes hiddenKey) {
        return Key.ofBytes(hiddenKey.slice(1, hiddenKey.length()));
    }

    public static <V> Table<V> of(int tag, Class<V> type) {
        return new Table<>(tag, type, Codec.of(type));
    }
}
