// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.codec.Codec;

/**
 * Declares the hidden keys that start with one tag, and the type of their values.
 *
 * @param tag from 1 to 255, and never reused; {@link Alarms} has 0
 */
public record Table<V>(int tag, Class<V> type, Codec<V> codec) {
    public static <V> Table<V> of(int tag, Class<V> type) {
        return new Table<>(tag, type, Codec.of(type));
    }
}
