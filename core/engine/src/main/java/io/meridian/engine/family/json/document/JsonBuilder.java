// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a value from its parts, in document order.
 *
 * <p>Everything is first packed into one buffer. A container that outgrows the buffer is spilled into a large value
 * piece by piece, so that it never exists twice in memory.
 */
public final class JsonBuilder {
    private static final int SPILL_BYTES = 64 * 1024;
    // Up to this many names are checked for duplicates pairwise, without a hash table.
    private static final int PAIRWISE_MAX = 8;

    private final SipHash hash;
    private final ByteWriter out = new ByteWriter(256);
    private final List<Link> links = new ArrayList<>();

    /** A large value, and the offset of its placeholder in the buffer. */
    private record Link(int at, LargeJson value) {}

    /** An array or object that is still open. */
    public static final class Container {
        private final int start;
        private final int tag;
        private final boolean isDistinct;
        private int count;
        private @Nullable LargeJson large;

        private Container(int start, int tag, boolean isDistinct) {
            this.start = start;
            this.tag = tag;
            this.isDistinct = isDistinct;
        }

        /** The number of children so far. */
        int count() {
            return count;
        }

        /** The heap bytes of the children that have left the buffer. */
        long memoryBytes() {
            return large == null ? 0 : large.memoryBytes();
        }
    }

    /** @param hash hashes the member names of large objects */
    public JsonBuilder(SipHash hash) {
        this.hash = hash;
    }

    /** The buffer, to which {@link PackedJson} appends scalars. */
    public ByteWriter out() {
        return out;
    }

    /** The heap bytes of the buffer and of the large values that it links, without those of open containers. */
    long memoryBytes() {
        return out.length()
                + links.stream().mapToLong(link -> link.value.memoryBytes()).sum();
    }

    Container beginArray() {
        return begin(PackedJson.ARRAY_TAG, true);
    }

    /** Starts an object that may have duplicate names; the last value wins, at the first one's position. */
    Container beginObject() {
        return begin(PackedJson.OBJECT_TAG, false);
    }

    /** Starts a container of the same type as another. Member names must be distinct. */
    public Container beginLike(Json other) {
        return begin(other.kind() == Json.Kind.ARRAY ? PackedJson.ARRAY_TAG : PackedJson.OBJECT_TAG, true);
    }

    private Container begin(int tag, boolean isDistinct) {
        Container container = new Container(out.length(), tag, isDistinct);
        out.u8(tag);
        out.i32(0);
        return container;
    }

    /** Writes the name of the next member. */
    public void name(Bytes name) {
        out.bytes(name);
    }

    /** Appends a value unchanged. A large value becomes owned by the result. */
    public void add(Json value) {
        switch (value) {
            case PackedJson packed -> out.raw(packed.array, packed.at, (int) packed.bytes());
            case LargeJson large -> {
                links.add(new Link(out.length(), large));
                out.u8(PackedJson.LARGE_TAG);
                out.i32(0);
            }
        }
    }

    /** Marks one child of the container as complete. */
    public void endChild(Container container) {
        endChildren(container, 1);
    }

    /** Marks several children, written together, as complete. */
    void endChildren(Container container, int count) {
        container.count += count;
        if (out.length() - container.start > SPILL_BYTES) {
            spill(container);
        }
    }

    public void end(Container container) {
        if (container.large == null && isSmall(container)) {
            int length = out.length() - container.start - PackedJson.HEAD_BYTES;
            out.i32At(container.start + 1, (length << 16) | container.count);
            return;
        }
        LargeJson large = spill(container);
        out.truncate(container.start);
        add(normalized(large));
    }

    /** Returns the value, which must be complete. */
    public Json finish() {
        return links.isEmpty() ? new PackedJson(out.toArray(), 0) : links.getFirst().value;
    }

    /** Returns the large value, or its packed form if it has become small enough. */
    public Json normalized(LargeJson large) {
        if (!large.isSmall()) {
            return large;
        }
        JsonBuilder small = new JsonBuilder(hash);
        Container container = small.beginLike(large);
        large.forEachChild((name, child) -> {
            if (name != null) {
                small.name(name);
            }
            small.add(child);
            small.endChild(container);
            return true;
        });
        small.end(container);
        return small.finish();
    }

    private boolean isSmall(Container container) {
        return out.length() - container.start <= PackedJson.BYTES_MAX
                && (links.isEmpty() || links.getLast().at < container.start)
                && (container.isDistinct || hasDistinctNames(container));
    }

    /** Spills the buffered children into the container's large value. */
    private LargeJson spill(Container container) {
        LargeJson large = container.large;
        if (large == null) {
            large = container.tag == PackedJson.ARRAY_TAG ? new LargeArray() : new LargeObject(hash, container.count);
            container.large = large;
        }
        int at = container.start + PackedJson.HEAD_BYTES;
        int link = links.size();
        while (link > 0 && links.get(link - 1).at >= at) {
            link--;
        }
        int firstLink = link;
        while (at < out.length()) {
            int child = at;
            int value = container.tag == PackedJson.ARRAY_TAG ? at : PackedJson.textEnd(out.array(), at);
            at = PackedJson.end(out.array(), value);
            Json json = out.array()[value] == PackedJson.LARGE_TAG
                    ? links.get(link++).value
                    : new PackedJson(out.array(), value);
            switch (large) {
                case LargeArray array -> array.add(json);
                case LargeObject object -> object.put(PackedJson.textAt(out.array(), child), json);
            }
        }
        links.subList(firstLink, links.size()).clear();
        out.truncate(container.start + PackedJson.HEAD_BYTES);
        return large;
    }

    /** Checks for duplicate member names in linear time. */
    private boolean hasDistinctNames(Container object) {
        int[] names = new int[object.count];
        int at = object.start + PackedJson.HEAD_BYTES;
        for (int i = 0; i < names.length; i++) {
            names[i] = at;
            at = PackedJson.end(out.array(), PackedJson.textEnd(out.array(), at));
        }
        if (names.length > PAIRWISE_MAX) {
            return hasNoDuplicates(names);
        }
        for (int i = 1; i < names.length; i++) {
            for (int before = 0; before < i; before++) {
                if (isSameName(names[i], names[before])) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean hasNoDuplicates(int[] names) {
        // Each slot holds a name's offset plus one; at least half of the slots stay 0.
        int[] slots = new int[Integer.highestOneBit(names.length) * 4];
        for (int name : names) {
            int slot = (int) hash.hash(PackedJson.textAt(out.array(), name)) & (slots.length - 1);
            while (slots[slot] != 0) {
                if (isSameName(name, slots[slot] - 1)) {
                    return false;
                }
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = name + 1;
        }
        return true;
    }

    private boolean isSameName(int one, int other) {
        return PackedJson.textAt(out.array(), one).equals(PackedJson.textAt(out.array(), other));
    }
}
