// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.UndoLog;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An array or object that is too large to pack as a whole. Each child is packed separately; a child that is itself
 * large is represented by a numbered link.
 *
 * <p>It is modified in place. After modifying a large child, call {@link #recount}.
 */
public abstract sealed class LargeJson implements Json permits LargeArray, LargeObject {
    /** The overhead of a large child beyond its own size: its slot and its link. */
    private static final int PART_BYTES = 32;

    private static final int LINK_BYTES = 5;

    private final List<@Nullable Part> parts = new ArrayList<>();
    private final BitSet usedNumbers = new BitSet();
    private int partCount;
    private long partBytes;
    private @Nullable Checkpoint checkpoint;

    /** An open checkpoint, and the link numbers that it covers so far. */
    private record Checkpoint(UndoLog log, BitSet savedNumbers) {}

    /** A large child, and its size when it was last counted. */
    private static final class Part {
        private final LargeJson value;
        private long countedBytes;

        Part(LargeJson value, long countedBytes) {
            this.value = value;
            this.countedBytes = countedBytes;
        }
    }

    /** The packed size of the children; large children count only as links. */
    abstract long packedBytes();

    /** The heap size of this value, excluding its large children. */
    abstract long ownMemoryBytes();

    /** Replaces a child. */
    public abstract void set(int position, Json child);

    /** Removes a child. In an array the later ones shift down; in an object the last member takes its position. */
    public abstract void remove(int position);

    /** Updates the memory accounting for a large child that was modified in place. */
    public abstract void recount(int position);

    @Override
    public abstract LargeJson copy();

    /** Checkpoints the packed children and the links. */
    abstract void checkpointChildren(UndoLog log);

    /** See {@link io.meridian.engine.value.Value#checkpoint}. A large child is included when it is first reached. */
    final void checkpoint(UndoLog log) {
        if (checkpoint != null) {
            return;
        }
        checkpoint = new Checkpoint(log, new BitSet());
        log.onEnd(() -> checkpoint = null);
        int oldCount = partCount;
        long oldBytes = partBytes;
        log.add(() -> {
            partCount = oldCount;
            partBytes = oldBytes;
        });
        checkpointChildren(log);
    }

    private void checkpointPart(int number) {
        Checkpoint open = checkpoint;
        if (open == null || open.savedNumbers.get(number)) {
            return;
        }
        open.savedNumbers.set(number);
        Part part = parts.get(number);
        Part old = part == null ? null : new Part(part.value, part.countedBytes);
        open.log.add(() -> {
            parts.set(number, old);
            usedNumbers.set(number, old != null);
        });
        if (old != null) {
            old.value.checkpoint(open.log);
        }
    }

    /** The approximate heap size. It takes constant time and depends only on the content. */
    final long memoryBytes() {
        return ownMemoryBytes() + partBytes;
    }

    @Override
    public final long bytes() {
        return packedBytes() + partBytes;
    }

    /** Whether this value would be packed if it were built from scratch. */
    final boolean isSmall() {
        return partCount == 0 && PackedJson.HEAD_BYTES + packedBytes() <= PackedJson.BYTES_MAX;
    }

    /**
     * The bytes to store for a child: its packed form, or a link if it is large. A large child becomes owned by this
     * value.
     */
    final Bytes encodeChild(Json child) {
        return switch (child) {
            case PackedJson packed -> Bytes.of(packed.array, packed.at, (int) packed.bytes());
            case LargeJson large -> {
                ByteWriter link = new ByteWriter(LINK_BYTES);
                link.u8(PackedJson.LARGE_TAG);
                link.i32(add(large));
                yield link.toBytes();
            }
        };
    }

    /** The child that {@link #encodeChild} encoded as these bytes. */
    final Json decodeChild(Bytes stored) {
        return isLink(stored) ? part(stored).value : new PackedJson(stored.array(), stored.offset());
    }

    /** Releases the child that {@link #encodeChild} encoded as these bytes, if it is large. */
    final void drop(Bytes stored) {
        if (isLink(stored)) {
            int number = number(stored);
            partBytes -= part(stored).countedBytes;
            partCount--;
            parts.set(number, null);
            usedNumbers.clear(number);
        }
    }

    final void recount(Bytes stored) {
        if (isLink(stored)) {
            count(part(stored));
        }
    }

    /** Adopts the large children of another value, transformed by a function, under the same link numbers. */
    final void adoptParts(LargeJson other, UnaryOperator<LargeJson> transform) {
        for (int number = 0; number < other.parts.size(); number++) {
            other.checkpointPart(number);
            Part part = other.parts.get(number);
            parts.add(part == null ? null : new Part(transform.apply(part.value), part.countedBytes));
        }
        usedNumbers.or(other.usedNumbers);
        partCount = other.partCount;
        partBytes = other.partBytes;
    }

    private int add(LargeJson large) {
        int number = usedNumbers.nextClearBit(0);
        Part part = new Part(large, 0);
        if (number == parts.size()) {
            parts.add(null);
        }
        checkpointPart(number);
        parts.set(number, part);
        usedNumbers.set(number);
        partCount++;
        count(part);
        return number;
    }

    private void count(Part part) {
        long bytes = PART_BYTES + part.value.memoryBytes();
        partBytes += bytes - part.countedBytes;
        part.countedBytes = bytes;
    }

    private Part part(Bytes link) {
        checkpointPart(number(link));
        return java.util.Objects.requireNonNull(parts.get(number(link)));
    }

    private static boolean isLink(Bytes stored) {
        return stored.at(0) == PackedJson.LARGE_TAG;
    }

    private static int number(Bytes link) {
        return (int) new PackedJson(link.array(), link.offset()).integer();
    }
}
