// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value, on its own or as part of a document.
 *
 * <p>A small value is packed into one immutable byte range. A large array or object stores its children separately, so
 * that the cost of a change depends on the change and not on the document's size. The representation depends only on
 * the content.
 */
public sealed interface Json permits PackedJson, LargeJson {
    /** The maximum nesting depth of arrays and objects, as in RedisJSON. */
    int DEPTH_MAX = 127;

    /** The types that JSON.TYPE reports. */
    enum Kind {
        NULL,
        BOOLEAN,
        /** A number without a decimal point or an exponent. */
        INTEGER,
        NUMBER,
        STRING,
        ARRAY,
        OBJECT;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean isContainer() {
            return this == ARRAY || this == OBJECT;
        }

        public boolean isNumeric() {
            return this == INTEGER || this == NUMBER;
        }
    }

    /** An object member's position and value. */
    record Member(int position, Json value) {}

    /** Receives a child and its position, and returns whether to continue. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(int position, Json child);
    }

    /** Receives a child and its name (null in an array), and returns whether to continue. */
    @FunctionalInterface
    interface NamedVisitor {
        boolean visit(@Nullable Bytes name, Json child);
    }

    Kind kind();

    /** The number of children of an array or object; 0 for scalars. */
    int size();

    /** The child at a valid position. Linear in the position for packed values. */
    Json at(int position);

    /** The member with this name; null if there is none or this is not an object. */
    @Nullable
    Member member(Bytes name);

    /** Visits the children in order, starting at a position. */
    void forEach(int from, Visitor visitor);

    /** Visits all children, with their names in an object, until the visitor returns false. */
    void forEachChild(NamedVisitor visitor);

    /** The approximate packed size of this value. */
    long bytes();

    /** A copy that is unaffected by later changes. Immutable parts are shared. */
    Json copy();

    /** This value as a scalar whose content can be read. It must not be an array or object. */
    default PackedJson scalar() {
        return (PackedJson) this;
    }
}
