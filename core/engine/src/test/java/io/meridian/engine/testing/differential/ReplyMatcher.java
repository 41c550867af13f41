// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Decides whether two replies match. */
@FunctionalInterface
public interface ReplyMatcher {
    /** Doubles with fewer digits have only one text form. */
    int DOUBLE_DIGITS = 16;

    /** Equal, or two texts of the same double; Redis' is not always the shortest. */
    ReplyMatcher EXACT = ReplyMatcher::isEqual;

    /** The same items, in any order. */
    ReplyMatcher ANY_ORDER = (expected, actual) -> sorted(expected, 1).equals(sorted(actual, 1));

    /** The same pairs in any order, flat or nested. */
    ReplyMatcher ANY_ORDER_PAIRS = (expected, actual) -> sorted(expected, 2).equals(sorted(actual, 2));

    /** A finished cursor, and the same items in any order. */
    ReplyMatcher WHOLE_SCAN = whole(1);

    /** The same for pairs. */
    ReplyMatcher WHOLE_PAIR_SCAN = whole(2);

    /** The same number of items, or a string on both sides: for random picks. */
    ReplyMatcher SAME_COUNT = ReplyMatcher::haveSameCount;

    /** Only the same reply type: for random results and measurements. */
    ReplyMatcher SAME_TYPE = (expected, actual) -> expected.getClass() == actual.getClass()
            && (!(expected instanceof RespValue.Failure) || expected.equals(actual));

    boolean matches(RespValue expected, RespValue actual);

    private static boolean isEqual(RespValue expected, RespValue actual) {
        if (expected.equals(actual)) {
            return true;
        }
        if (expected instanceof RespValue.Items(char mark, List<RespValue> items)
                && actual instanceof RespValue.Items(char otherMark, List<RespValue> others)) {
            boolean matches = mark == otherMark && items.size() == others.size();
            for (int i = 0; matches && i < items.size(); i++) {
                matches = isEqual(items.get(i), others.get(i));
            }
            return matches;
        }
        String one = text(expected);
        String other = text(actual);
        return Math.max(one.length(), other.length()) >= DOUBLE_DIGITS
                && Numbers.asDouble(Bytes.of(one)).isPresent()
                && Numbers.asDouble(Bytes.of(one)).equals(Numbers.asDouble(Bytes.of(other)));
    }

    private static boolean haveSameCount(RespValue expected, RespValue actual) {
        if (expected instanceof RespValue.Items several && actual instanceof RespValue.Items others) {
            return several.mark() == others.mark()
                    && several.items().size() == others.items().size();
        }
        return expected.equals(actual) || (expected instanceof RespValue.Bulk && actual instanceof RespValue.Bulk);
    }

    private static String text(RespValue value) {
        return switch (value) {
            case RespValue.Bulk bulk -> bulk.content().toString();
            case RespValue.Scalar scalar -> scalar.text();
            default -> "";
        };
    }

    /** Equal, or two positive numbers within a tolerance. */
    static ReplyMatcher within(long tolerance) {
        return (expected, actual) -> expected.equals(actual)
                || (expected instanceof RespValue.Int one
                        && actual instanceof RespValue.Int other
                        && one.value() > 0
                        && other.value() > 0
                        && Math.abs(one.value() - other.value()) <= tolerance);
    }

    /** Equal, or two relative expiries within a tolerance; absolute expiries must be equal. */
    static ReplyMatcher expiries(long tolerance, long absoluteFrom) {
        ReplyMatcher near = within(tolerance);
        return (expected, actual) -> expected.equals(actual)
                || (near.matches(expected, actual)
                        && expected instanceof RespValue.Int one
                        && actual instanceof RespValue.Int other
                        && Math.max(one.value(), other.value()) < absoluteFrom);
    }

    /** Equal, or the same number of items that match pairwise. */
    static ReplyMatcher each(ReplyMatcher item) {
        return (expected, actual) -> {
            if (!(expected instanceof RespValue.Items several) || !(actual instanceof RespValue.Items others)) {
                return expected.equals(actual);
            }
            boolean matches = several.mark() == others.mark()
                    && several.items().size() == others.items().size();
            for (int i = 0; matches && i < several.items().size(); i++) {
                matches = item.matches(several.items().get(i), others.items().get(i));
            }
            return matches;
        };
    }

    private static ReplyMatcher whole(int group) {
        return (expected, actual) -> {
            if (!(expected instanceof RespValue.Items one) || !(actual instanceof RespValue.Items other)) {
                return expected.equals(actual);
            }
            return one.items().getFirst().equals(other.items().getFirst())
                    && sorted(one.items().getLast(), group)
                            .equals(sorted(other.items().getLast(), group));
        };
    }

    /** The items in groups of this size, in a canonical order; a reply without items is unchanged. */
    private static Object sorted(RespValue value, int group) {
        if (!(value instanceof RespValue.Items several)) {
            return value;
        }
        List<List<RespValue>> groups = new ArrayList<>();
        List<RespValue> items = several.items();
        // RESP3 may have grouped them into pairs already.
        int size = items.stream().allMatch(RespValue.Items.class::isInstance) ? 1 : group;
        for (int i = 0; i < items.size(); i += size) {
            groups.add(items.subList(i, Math.min(items.size(), i + size)));
        }
        groups.sort(Comparator.comparing(List::toString));
        return List.of(several.mark(), groups);
    }
}
