// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a database's layout with the keys that its groups actually hold (ADR 0065). Immutable.
 *
 * <p>They differ after a failover to a replica that had not applied all of a move.
 */
public final class KeyCopies {
    private final Layout layout;
    private final Map<String, KeyOwnership> ownerships;

    /**
     * Keys that the layout assigns to a group that does not serve their newest copy.
     *
     * @param prefix denotes the keys whose longest known prefix it is; may be empty
     * @param copy the group with the newest complete copy, possibly the owner itself; empty if there is none
     */
    public record Gap(Bytes prefix, String owner, Optional<String> copy) {
        /** Describes the keys for an operator. */
        public String keys() {
            return prefix.isEmpty() ? "the keys without a placed prefix" : "the keys '" + prefix + "'";
        }
    }

    /**
     * @param known replaced by a later layout if a group has one
     * @param ownerships by group; the initial ownership for a group that has none. An omitted group counts as
     *     having no keys
     */
    public KeyCopies(Layout known, Map<String, KeyOwnership> ownerships) {
        this.layout = ownerships.values().stream()
                .map(KeyOwnership::layout)
                .reduce(known, (one, other) -> other.generation() > one.generation() ? other : one);
        this.ownerships = Map.copyOf(ownerships);
    }

    /** The groups that may hold keys of a database: those in its layout, and all that held some before. */
    public static Set<String> groupsOf(Layout first, Layout layout) {
        return Stream.of(
                        first.groups().stream(),
                        layout.groups().stream(),
                        layout.fences().stream().map(Layout.Fence::group))
                .flatMap(groups -> groups)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The newest layout. */
    public Layout layout() {
        return layout;
    }

    public List<Gap> gaps() {
        return prefixes().stream().flatMap(prefix -> gapAt(prefix).stream()).toList();
    }

    private Optional<Gap> gapAt(Bytes prefix) {
        String owner = layout.groupOf(prefix);
        Optional<KeyOwnership> newest = ownerships.values().stream()
                .filter(one -> one.layout().groupOf(prefix).equals(one.group()))
                .max(Comparator.<KeyOwnership>comparingLong(one -> one.layout().generation())
                        .thenComparing(one -> one.group().equals(owner))
                        .thenComparing(KeyOwnership::group));
        // An owner that has released the keys for the next generation is in the middle of a switch.
        boolean isInPlace = newest.filter(one -> one.group().equals(owner)
                        && (one.serves(prefix) || one.layout().generation() == layout.generation()))
                .isPresent();
        return isInPlace ? Optional.empty() : Optional.of(new Gap(prefix, owner, newest.map(KeyOwnership::group)));
    }

    /** Shortest first. Keys with the same longest matching prefix have always been in the same group. */
    private List<Bytes> prefixes() {
        Stream<Bytes> placed = layouts().flatMap(one -> one.prefixes().stream()).map(Layout.Prefix::start);
        return Stream.concat(Stream.of(Bytes.EMPTY), placed)
                .distinct()
                .sorted(Comparator.comparingInt(Bytes::length).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private Stream<Layout> layouts() {
        return Stream.concat(
                Stream.of(layout), ownerships.values().stream().flatMap(one -> Stream.of(one.layout(), one.next())));
    }

    /**
     * The layout that assigns all keys to their newest complete copy. Unless it is the current layout, its generation
     * is higher than any that a group has seen.
     *
     * @param withoutCopy maps the current owner of keys that have no copy to the group that gets them
     */
    public Layout fallback(UnaryOperator<String> withoutCopy) {
        Layout next = layout;
        for (Bytes prefix : prefixes()) {
            String group = gapAt(prefix)
                    .map(gap -> gap.copy().orElseGet(() -> withoutCopy.apply(gap.owner())))
                    .orElseGet(() -> layout.groupOf(prefix));
            if (!next.groupOf(prefix).equals(group)) {
                next = next.moved(prefix, group);
            }
        }
        long highest = layouts().mapToLong(Layout::generation).max().orElseThrow();
        return next.hasSamePlacement(layout) && highest == layout.generation()
                ? layout
                : new Layout(highest + 1, next.main(), next.prefixes(), layout.fences());
    }
}
