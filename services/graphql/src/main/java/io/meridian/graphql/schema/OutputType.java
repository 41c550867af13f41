// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

import java.util.List;

/** The type of a field's result, which also says how to read its command's reply. */
public sealed interface OutputType {
    enum Scalar implements OutputType {
        /** A string that is never base64, such as "OK" or a cursor. */
        TEXT,
        /** A key, value, member or channel. */
        BYTES,
        /** False for 0 and for nil. */
        BOOLEAN,
        INT,
        INT64,
        SCORE,
        /** Any reply, as JSON. */
        REPLY
    }

    /** An array. If its elements are objects, the reply is flat, with one item for each property of each object. */
    record ListOf(OutputType element, boolean hasNulls) implements OutputType {}

    /** An object whose properties are consecutive items of the reply. */
    record Struct(String name, String description, List<Property> properties) implements OutputType {
        Struct(String name, String description, Property... properties) {
            this(name, description, List.of(properties));
        }

        /** The position of a property, or -1 if there is none of that name. */
        public int indexOf(String property) {
            for (int i = 0; i < properties.size(); i++) {
                if (properties.get(i).name().equals(property)) {
                    return i;
                }
            }
            return -1;
        }
    }

    record Property(String name, OutputType type) {}
}
