// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.packed;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A slab allocator for the packed strings of one key table. A slab is a byte array of records of one size class.
 *
 * <p>Each class stays dense: a removal moves the class's newest record into the hole, so only one slab of a class is
 * partly filled, and nothing needs defragmenting. Records are overwritten and moved, so readers get copies. A reader
 * that cannot afford them {@linkplain #share shares} the slab, which is then copied before its next change. Addresses
 * depend on a replica's history, and must never affect a reply.
 *
 * <pre>
 * record  = length:u16 packed padding      a multiple of 8 bytes; see PackedString
 * address = slab:u21 offset/8:u11          there is no slab 0
 * </pre>
 *
 * <p>Any number of threads may read, or one may write.
 */
public final class Slabs {
    /** The address of a string that is not in a slab. */
    public static final int NO_ADDRESS = 0;

    private static final VarHandle LENGTH = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int LENGTH_BYTES = 2;
    private static final int ALIGNMENT_BITS = 3;
    private static final int OFFSET_BITS = 11;
    private static final int SLAB_BYTES_MAX = 1 << (OFFSET_BITS + ALIGNMENT_BITS);
    /**
     * Limit (storage): Slabs of one key table | {SLABS_MAX} of {SLAB_BYTES_MAX}, about 32 GiB in all | Further strings
     * are stored as objects
     */
    private static final int SLABS_MAX = (1 << (Integer.SIZE - OFFSET_BITS)) - 1;

    /**
     * Limit (storage): Strings that one command copies out of slabs | {RECORD_BYTES_MAX} for each key, and
     * {NumberedKeys.COPIED_BYTES_MAX} | It shares the slabs, and the next write to each copies it. A reply that is
     * kept, as in a transaction, is copied within the limits on replies
     *
     * <p>The longest record, and so the most that reading one key copies. A reply holds its copies until it is sent, so
     * this must stay within a small multiple of what an item of a reply costs anyway.
     */
    public static final int RECORD_BYTES_MAX = 256;

    // A new slab holds at most this fraction of its class, so that a table with many classes wastes little.
    private static final int GROWTH_DIVISOR = 8;

    private static final byte[][] NO_SLABS = {};
    private static final SizeClass[] NO_CLASSES = {};
    private static final int[] NO_NUMBERS = {};
    private static final boolean[] NO_FLAGS = {};

    /** Accepts no string, so that all of them remain arrays of their own. */
    public static final Slabs NONE = new Slabs(0);

    private final int slabsMax;
    private byte[] @Nullable [] slabs = NO_SLABS;
    private @Nullable SizeClass[] classes = NO_CLASSES;
    // By slab number. Readers only set these, and the group's lock publishes that to the writer.
    private boolean[] isShared = NO_FLAGS;
    private int highestNumber;
    // The unused slab numbers up to the highest.
    private int[] freeNumbers = NO_NUMBERS;
    private int freeCount;

    /** Updates the references to a record that has moved. Both addresses can be read during the call. */
    @FunctionalInterface
    public interface Relocation {
        void moved(int from, int to);
    }

    private static final class SizeClass {
        final int recordBytes;
        long count;
        // The number of the only slab that is partly filled, or 0, and the end of its records.
        int open;
        int openEnd;

        SizeClass(int recordBytes) {
            this.recordBytes = recordBytes;
        }

        /** The bytes for a new slab, and for the unused end of a slab that is trimmed. */
        int growthBytes() {
            return recordBytes * Math.clamp(count / GROWTH_DIVISOR, 1, SLAB_BYTES_MAX / recordBytes);
        }
    }

    public Slabs() {
        this(SLABS_MAX);
    }

    Slabs(int slabsMax) {
        this.slabsMax = slabsMax;
    }

    /** Stores a copy of a string. Returns {@link #NO_ADDRESS} if it is too long, or if the addresses are exhausted. */
    public int add(byte[] packed) {
        int recordBytes = recordBytes(packed.length);
        if (recordBytes > RECORD_BYTES_MAX || slabsMax == 0) {
            return NO_ADDRESS;
        }
        SizeClass sizeClass = classOf(recordBytes);
        if (sizeClass.open == 0 && !openSlab(sizeClass)) {
            return NO_ADDRESS;
        }
        int address = addressOf(sizeClass.open, sizeClass.openEnd);
        write(address, packed);
        sizeClass.count++;
        sizeClass.openEnd += recordBytes;
        if (sizeClass.openEnd == slabAt(address).length) {
            sizeClass.open = 0;
        }
        return address;
    }

    /** Overwrites a record if the string has the same size class; returns whether it did. */
    public boolean overwrite(int address, byte[] packed) {
        if (recordBytes(packed.length) != recordBytes(lengthAt(address))) {
            return false;
        }
        write(address, packed);
        return true;
    }

    /** Frees a record that nothing refers to any more. Another record may move to its address. */
    public void remove(int address, Relocation relocation) {
        SizeClass sizeClass = classOf(recordBytes(lengthAt(address)));
        if (sizeClass.open == 0) {
            sizeClass.open = address >>> OFFSET_BITS;
            sizeClass.openEnd = slabAt(address).length;
        }
        sizeClass.count--;
        sizeClass.openEnd -= sizeClass.recordBytes;
        int newest = addressOf(sizeClass.open, sizeClass.openEnd);
        byte[] open = slabAt(newest);
        if (newest != address) {
            System.arraycopy(open, sizeClass.openEnd, slabToChange(address), offsetOf(address), sizeClass.recordBytes);
            relocation.moved(newest, address);
        }
        if (sizeClass.openEnd == 0) {
            closeSlab(sizeClass);
        } else if (open.length - sizeClass.openEnd > 2 * sizeClass.growthBytes()) {
            slabs[sizeClass.open] = Arrays.copyOf(slabAt(newest), sizeClass.openEnd + sizeClass.growthBytes());
            isShared[sizeClass.open] = false;
        }
    }

    /** A copy of the string at an address. */
    public byte[] get(int address) {
        int start = offsetOf(address) + LENGTH_BYTES;
        return Arrays.copyOfRange(slabAt(address), start, start + lengthAt(address));
    }

    void copyTo(int address, ByteWriter out) {
        out.raw(slabAt(address), offsetOf(address) + LENGTH_BYTES, lengthAt(address));
    }

    /** The key at an address; valid only until the next change. */
    public Bytes peekKey(int address) {
        return PackedString.key(slabAt(address), offsetOf(address) + LENGTH_BYTES);
    }

    /** The value at an address; valid only until the next change. */
    public Bytes peekValue(int address) {
        Bytes key = peekKey(address);
        int start = key.offset() + key.length();
        return Bytes.of(key.array(), start, offsetOf(address) + LENGTH_BYTES + lengthAt(address) - start);
    }

    /** Keeps valid whatever has been peeked from this record's slab. A reader may call it. */
    public void share(int address) {
        isShared[address >>> OFFSET_BITS] = true;
    }

    /** The expiry of the string at an address. */
    public long expiry(int address) {
        return PackedString.expiry(slabAt(address), offsetOf(address) + LENGTH_BYTES);
    }

    /** The version of the string at an address. */
    public long version(int address) {
        return PackedString.version(slabAt(address), offsetOf(address) + LENGTH_BYTES);
    }

    /** Whether the record at an address is the stub of a cold value. */
    public boolean isCold(int address) {
        return PackedString.isCold(slabAt(address), offsetOf(address) + LENGTH_BYTES);
    }

    /** Loads a short record into the CPU cache. */
    public int touch(int address) {
        byte[] slab = slabAt(address);
        int offset = offsetOf(address);
        // The offsets do not depend on the record's length, so that the three loads overlap.
        return slab[offset]
                + slab[Math.min(offset + 64, slab.length - 1)]
                + slab[Math.min(offset + 127, slab.length - 1)];
    }

    /** The total length of all slabs; for tests. */
    long capacityBytes() {
        return Arrays.stream(slabs)
                .mapToLong(slab -> slab == null ? 0 : slab.length)
                .sum();
    }

    private boolean openSlab(SizeClass sizeClass) {
        if (freeCount == 0 && highestNumber == slabsMax) {
            return false;
        }
        int number = freeCount > 0 ? freeNumbers[--freeCount] : ++highestNumber;
        if (number >= slabs.length) {
            slabs = Arrays.copyOf(slabs, 2 * number);
            isShared = Arrays.copyOf(isShared, 2 * number);
        }
        isShared[number] = false;
        slabs[number] = new byte[sizeClass.growthBytes()];
        sizeClass.open = number;
        sizeClass.openEnd = 0;
        return true;
    }

    private void closeSlab(SizeClass sizeClass) {
        slabs[sizeClass.open] = null;
        if (freeCount == freeNumbers.length) {
            freeNumbers = Arrays.copyOf(freeNumbers, Math.max(4, 2 * freeCount));
        }
        freeNumbers[freeCount++] = sizeClass.open;
        sizeClass.open = 0;
    }

    private SizeClass classOf(int recordBytes) {
        int index = recordBytes >> ALIGNMENT_BITS;
        if (index >= classes.length) {
            classes = Arrays.copyOf(classes, index + 1);
        }
        SizeClass sizeClass = classes[index];
        if (sizeClass == null) {
            sizeClass = new SizeClass(recordBytes);
            classes[index] = sizeClass;
        }
        return sizeClass;
    }

    private void write(int address, byte[] packed) {
        byte[] slab = slabToChange(address);
        LENGTH.set(slab, offsetOf(address), (char) packed.length);
        System.arraycopy(packed, 0, slab, offsetOf(address) + LENGTH_BYTES, packed.length);
    }

    /** The length of the packed string at an address. */
    public int lengthAt(int address) {
        return (char) LENGTH.get(slabAt(address), offsetOf(address));
    }

    private byte[] slabToChange(int address) {
        int number = address >>> OFFSET_BITS;
        if (isShared[number]) {
            slabs[number] = slabAt(address).clone();
            isShared[number] = false;
        }
        return slabAt(address);
    }

    private byte[] slabAt(int address) {
        return Objects.requireNonNull(slabs[address >>> OFFSET_BITS]);
    }

    private static int offsetOf(int address) {
        return (address & ((1 << OFFSET_BITS) - 1)) << ALIGNMENT_BITS;
    }

    private static int addressOf(int number, int offset) {
        return (number << OFFSET_BITS) | (offset >> ALIGNMENT_BITS);
    }

    private static int recordBytes(int length) {
        return (LENGTH_BYTES + length + (1 << ALIGNMENT_BITS) - 1) & -(1 << ALIGNMENT_BITS);
    }
}
