// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.PackedJson;
import java.util.OptionalInt;

/** Equality and ordering of JSON values. */
public final class Comparison {
    private Comparison() {}

    /**
     * Compares two values of the same type; empty if they have no order. Integers and floats compare by numeric value.
     */
    static OptionalInt order(Selection selection, Json left, Json right) {
        Json.Kind kind = left.kind();
        if (kind.isNumeric() && right.kind().isNumeric()) {
            return OptionalInt.of(compareNumbers(left.scalar(), right.scalar()));
        }
        if (kind != right.kind()) {
            return OptionalInt.empty();
        }
        return switch (kind) {
            case NULL -> OptionalInt.of(0);
            case BOOLEAN ->
                OptionalInt.of(Boolean.compare(
                        left.scalar().booleanValue(), right.scalar().booleanValue()));
            case STRING ->
                OptionalInt.of(compareStrings(
                        selection, left.scalar().text(), right.scalar().text()));
            case INTEGER, NUMBER, ARRAY, OBJECT -> OptionalInt.empty();
        };
    }

    /** Equality for filters: 1 equals 1.0, and the order of object members is ignored. */
    static boolean areEqual(Selection selection, Json left, Json right) {
        return areEqual(selection, left, right, false);
    }

    /** Equality for JSON.ARRINDEX: as for filters, except that 1 differs from 1.0. */
    public static boolean areStrictlyEqual(Selection selection, Json left, Json right) {
        return areEqual(selection, left, right, true);
    }

    private static boolean areEqual(Selection selection, Json left, Json right, boolean strict) {
        selection.count(1);
        if (left.kind() != right.kind() && (strict || !left.kind().isNumeric())) {
            return false;
        }
        return switch (left.kind()) {
            case ARRAY -> left.size() == right.size() && areArraysEqual(selection, left, right, strict);
            case OBJECT -> left.size() == right.size() && areObjectsEqual(selection, left, right, strict);
            default -> order(selection, left, right).equals(OptionalInt.of(0));
        };
    }

    private static boolean areArraysEqual(Selection selection, Json left, Json right, boolean strict) {
        // Unpack a packed array first, because each lookup by index would scan from the start.
        Json[] packed = new Json[right instanceof PackedJson ? right.size() : 0];
        selection.count(packed.length);
        right.forEach(0, (position, child) -> {
            if (position < packed.length) {
                packed[position] = child;
            }
            return position < packed.length;
        });
        boolean[] isEqual = {true};
        left.forEach(0, (position, child) -> {
            Json other = packed.length > 0 ? packed[position] : right.at(position);
            isEqual[0] = areEqual(selection, child, other, strict);
            return isEqual[0];
        });
        return isEqual[0];
    }

    private static boolean areObjectsEqual(Selection selection, Json left, Json right, boolean strict) {
        boolean[] isEqual = {true};
        left.forEachChild((name, child) -> {
            Json.Member other = selection.member(right, name == null ? Bytes.EMPTY : name);
            isEqual[0] = other != null && areEqual(selection, child, other.value(), strict);
            return isEqual[0];
        });
        return isEqual[0];
    }

    private static int compareStrings(Selection selection, Bytes left, Bytes right) {
        selection.count(Math.min(left.length(), right.length()) / 64);
        return left.compareTo(right);
    }

    private static int compareNumbers(PackedJson left, PackedJson right) {
        if (left.isLong() && right.isLong()) {
            return Long.compare(left.integer(), right.integer());
        }
        // Not Double.compare, because 0.0 must equal -0.0.
        double one = left.number();
        double other = right.number();
        return one < other ? -1 : one > other ? 1 : 0;
    }
}
