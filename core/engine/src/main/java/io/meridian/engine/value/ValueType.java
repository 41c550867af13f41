// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteReader;
import java.util.function.Function;

/**
 * A value type.
 *
 * @param tag identifies the type in snapshots; below 256, and never reused, even for a removed type
 * @param name as the TYPE command returns it
 * @param reader decodes what {@link Value#writeTo} wrote, sharing nothing with the reader's array; throws
 *     CorruptBytesException for anything else
 */
public record ValueType(int tag, String name, Function<ByteReader, Value> reader) {}
