// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

import io.meridian.engine.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The sparse encoding of a HyperLogLog with few elements: runs of equal register values, 1 or 2 bytes each.
 *
 * <pre>
 * 00llllll            l + 1 zeros
 * 01llllll llllllll   l + 1 zeros
 * 1vvvvvll            l + 1 times the value v + 1
 * </pre>
 *
 * <p>Updates produce exactly the same runs as Redis (hyperloglog.c, hllSparseSet), which are not always minimal.
 */
final class SparseRegisters {
    /** Redis' hll-sparse-max-bytes: an update never grows the string beyond this. */
    private static final int BYTES_MAX = 3000;

    private static final int VALUE_MAX = 32;
    private static final int VALUE_RUN_MAX = 4;
    private static final int SHORT_ZEROS_MAX = 64;
    /** The number of runs that Redis examines for merging, starting with the one before the change. */
    private static final int MERGE_WINDOW = 5;
    /** Above this many lookups, decoding all registers into an array is faster. */
    private static final int FEW_LOOKUPS = 64;

    /** The maximum growth per update, when a value splits a run of zeros. */
    private static final int GROWTH_MAX = 3;

    // The string including its header; the array may have spare capacity.
    private byte[] array;
    private int end;
    // All registers decoded, if many lookups are expected.
    private byte @Nullable [] values;
    // The last run found, the run before it, and their first registers. The next search can resume from here.
    private int found = HyperLogLog.HEADER_BYTES;
    private int foundRegister;
    private int before = HyperLogLog.HEADER_BYTES;
    private int beforeRegister;

    /** Copies and validates a string. Rejects the command if its runs do not cover exactly all registers. */
    SparseRegisters(Bytes string) {
        // Each run covers at least one register, so a longer string is rejected without scanning it.
        if (string.length() > HyperLogLog.HEADER_BYTES + 2 * HyperLogLog.REGISTERS) {
            throw HyperLogLog.corrupt();
        }
        this.end = string.length();
        this.array = new byte[end + GROWTH_MAX];
        string.copyTo(array, 0);
        int register = 0;
        int at = HyperLogLog.HEADER_BYTES;
        while (at < end) {
            register += length(at);
            at += bytes(at);
        }
        if (register != HyperLogLog.REGISTERS || at != end) {
            throw HyperLogLog.corrupt();
        }
    }

    /** Creates all-zero registers after a header. */
    static SparseRegisters zeros(byte[] header) {
        byte[] string = Arrays.copyOf(header, header.length + 2);
        int end = writeZeros(string, header.length, HyperLogLog.REGISTERS);
        return new SparseRegisters(Bytes.of(string, 0, end));
    }

    Bytes header() {
        return Bytes.of(array, 0, HyperLogLog.HEADER_BYTES);
    }

    /** Prepares for this many lookups. */
    void expect(int lookups) {
        if (values == null && lookups > FEW_LOOKUPS) {
            values = new byte[HyperLogLog.REGISTERS];
            mergeInto(values);
        }
    }

    int valueAt(int register) {
        if (values != null) {
            return values[register];
        }
        find(register);
        return isValue(found) ? value(found) : 0;
    }

    /** Adds the registers to a histogram of values. */
    void countValues(int[] counts) {
        for (int at = HyperLogLog.HEADER_BYTES; at < end; at += bytes(at)) {
            counts[isValue(at) ? value(at) : 0] += length(at);
        }
    }

    /** Raises each given register to the value stored here, if that is higher. */
    void mergeInto(byte[] registers) {
        int register = 0;
        for (int at = HyperLogLog.HEADER_BYTES; at < end; at += bytes(at)) {
            int next = register + length(at);
            for (int i = register; isValue(at) && i < next; i++) {
                registers[i] = (byte) Math.max(registers[i], value(at));
            }
            register = next;
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(array, end);
    }

    /** Raises a register's value. Returns false, without changing anything, if the sparse encoding cannot hold it. */
    boolean raise(int register, int value) {
        if (value > VALUE_MAX) {
            return false;
        }
        find(register);
        if (!replace(found, register - foundRegister, value)) {
            return false;
        }
        if (values != null) {
            values[register] = (byte) value;
        }
        mergeRuns(before);
        found = before;
        foundRegister = beforeRegister;
        return true;
    }

    /** Finds the run that contains a register. */
    private void find(int register) {
        // After an update, the run before the resume position is unknown.
        int from = found == before ? foundRegister + length(found) : foundRegister;
        if (register < from) {
            found = HyperLogLog.HEADER_BYTES;
            foundRegister = 0;
            before = found;
            beforeRegister = 0;
        }
        while (foundRegister + length(found) <= register) {
            before = found;
            beforeRegister = foundRegister;
            foundRegister += length(found);
            found += bytes(found);
        }
    }

    /** Splits a run to give one register a new value. Returns false if the string would become too long. */
    private boolean replace(int at, int index, int value) {
        int length = length(at);
        int oldBytes = bytes(at);
        byte[] runs = new byte[oldBytes + GROWTH_MAX];
        int left = index;
        int right = length - index - 1;
        int to = writeRun(runs, 0, at, left);
        runs[to++] = valueRun(value, 1);
        to = writeRun(runs, to, at, right);
        int grown = to - oldBytes;
        if (grown > 0 && end + grown > BYTES_MAX) {
            return false;
        }
        if (end + grown > array.length) {
            array = Arrays.copyOf(array, Math.max(end + grown, Math.min(BYTES_MAX, end * 2)));
        }
        System.arraycopy(array, at + oldBytes, array, at + to, end - at - oldBytes);
        System.arraycopy(runs, 0, array, at, to);
        end += grown;
        return true;
    }

    /** Merges adjacent runs of the same value if they fit into one. */
    private void mergeRuns(int from) {
        int at = from;
        for (int remaining = MERGE_WINDOW; remaining > 0 && at < end; remaining--) {
            int next = at + bytes(at);
            if (isValue(at)
                    && next < end
                    && isValue(next)
                    && value(at) == value(next)
                    && length(at) + length(next) <= VALUE_RUN_MAX) {
                array[next] = valueRun(value(at), length(at) + length(next));
                System.arraycopy(array, next, array, at, end - next);
                end--;
            } else {
                at = next;
            }
        }
    }

    /** Writes a possibly empty part of the run at an offset, and returns the end of the output. */
    private int writeRun(byte[] to, int from, int at, int length) {
        if (length == 0) {
            return from;
        }
        if (!isValue(at)) {
            return writeZeros(to, from, length);
        }
        to[from] = valueRun(value(at), length);
        return from + 1;
    }

    private static int writeZeros(byte[] to, int from, int length) {
        if (length <= SHORT_ZEROS_MAX) {
            to[from] = (byte) (length - 1);
            return from + 1;
        }
        to[from] = (byte) (0x40 | (length - 1) >> 8);
        to[from + 1] = (byte) (length - 1);
        return from + 2;
    }

    private static byte valueRun(int value, int length) {
        return (byte) (0x80 | (value - 1) << 2 | (length - 1));
    }

    private boolean isValue(int at) {
        return array[at] < 0;
    }

    private int value(int at) {
        return ((array[at] >> 2) & 0x1F) + 1;
    }

    /** The encoded size of the run at an offset. */
    private int bytes(int at) {
        return (array[at] & 0xC0) == 0x40 ? 2 : 1;
    }

    /** The number of registers in the run at an offset. */
    private int length(int at) {
        if (isValue(at)) {
            return (array[at] & 3) + 1;
        }
        int low = array[at] & 0x3F;
        return (bytes(at) == 1 ? low : low << 8 | (array[at + 1] & 0xFF)) + 1;
    }
}
