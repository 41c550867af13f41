// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.placement;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.Arrays;
import java.util.List;

/**
 * One group's ownership of the keys of a database that has moved or is moving. Replicated and immutable.
 *
 * @param group the group's name
 * @param layout the latest layout that this group knows to be in effect
 * @param next the layout for which it has given keys away; equal to {@code layout} except in stage
 *     {@link Stage#LEFT}
 * @param revision increases with each move step, which fences out a mover that has been replaced
 * @param sweptTo the sweep position: a numbered database in the upper 32 bits, a tag in the lower. In stage
 *     {@link Stage#LEFT}, 1 once the switch is known to be complete
 */
public record KeyOwnership(String group, Layout layout, Layout next, Stage stage, long revision, long sweptTo) {
    /** Whether the group holds keys that it does not serve, and why. The constants' names are stored. */
    public enum Stage {
        /** It holds no such keys. */
        SETTLED,
        /** Keys are being copied into it. */
        ARRIVING,
        /** It has given keys away, and keeps them until the other group is certain to have them. */
        LEFT,
        /** Keys that it no longer serves are being removed. */
        SWEEPING
    }

    /** The ownership of a group that has taken no move step for a database with this initial layout. */
    public static KeyOwnership initial(String group, Layout first) {
        return new KeyOwnership(group, first, first, Stage.SETTLED, 0, 0);
    }

    public boolean isInitial() {
        return revision == 0;
    }

    /** Whether the group still has a complete copy of keys that a later layout assigns to another group. */
    public boolean hasOldKeys(Layout current) {
        return layout.generation() < current.generation() && layout.assignsMoreTo(group, current);
    }

    /** Whether the group holds keys that it does not serve, and may yet have to serve or pass on. */
    public boolean isSwitching() {
        return stage == Stage.ARRIVING || (stage == Stage.LEFT && sweptTo == 0);
    }

    public boolean serves(Bytes key) {
        return next.groupOf(key).equals(group);
    }

    public boolean servesAny() {
        return next.has(group);
    }

    /** Whether this is the database's main group, which has its users and usage counters. */
    public boolean isMain() {
        return next.main().equals(group);
    }

    /** Whether this group has the users, and others have copies of them. */
    public boolean sharesUsers() {
        return isMain() && next.isSplit();
    }

    /**
     * The ownership of a restored group that serves no key until it has asked these groups, whose backups show later
     * moves (ADR 0065).
     *
     * <p>It has the form of an unfinished switch, so that every feature level can store it. Its fences name the groups,
     * and have the index 0, which no entry has. They never name this group, as the mark of a late fence does.
     */
    public KeyOwnership contestedBy(List<String> groups) {
        List<Layout.Fence> fences =
                groups.stream().map(other -> new Layout.Fence(other, 0, 0, 0)).toList();
        return at(Stage.LEFT, layout, new Layout(layout.generation() + 1, groups.getFirst(), List.of(), fences));
    }

    /** The groups that were given to {@link #contestedBy}; empty for any other ownership. */
    public List<String> contenders() {
        return stage == Stage.LEFT && next.fences().stream().allMatch(this::namesContender)
                ? next.fences().stream().map(Layout.Fence::group).toList()
                : List.of();
    }

    private boolean namesContender(Layout.Fence fence) {
        return fence.index() == 0 && fence.incarnation() == 0 && !fence.group().equals(group);
    }

    public boolean isContested() {
        return !contenders().isEmpty();
    }

    public KeyOwnership at(Stage other, Layout current, Layout serving) {
        return new KeyOwnership(group, current, serving, other, revision + 1, 0);
    }

    public KeyOwnership at(Stage other) {
        return at(other, layout, layout);
    }

    public KeyOwnership swept(Stage other, long to) {
        return new KeyOwnership(group, layout, next, other, revision, to);
    }

    /** Appends {@code group:bytes layout layout stage:bytes revision:varint sweptTo:varint}. */
    void writeTo(ByteWriter out) {
        out.bytes(Bytes.of(group));
        layout.writeTo(out);
        next.writeTo(out);
        out.bytes(Bytes.of(stage.name()));
        out.varint(revision);
        out.varint(sweptTo);
    }

    static KeyOwnership readFrom(ByteReader in) {
        return new KeyOwnership(
                in.bytes().toString(),
                Layout.readFrom(in),
                Layout.readFrom(in),
                stageOf(in.bytes().toString()),
                in.varint(),
                in.varint());
    }

    private static Stage stageOf(String name) {
        return Arrays.stream(Stage.values())
                .filter(stage -> stage.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CorruptBytesException("unknown move stage " + name));
    }

    public Bytes encoded() {
        ByteWriter out = new ByteWriter(128);
        writeTo(out);
        return out.toBytes();
    }

    /** Decodes the result of {@link #encoded}; throws CorruptBytesException for other bytes. */
    public static KeyOwnership decoded(Bytes encoded) {
        return readFrom(new ByteReader(encoded));
    }
}
