// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.Packed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A value encoded in an immutable byte array, which may also hold other values before and after it.
 *
 * <pre>
 * value  = 0 (null) | 1 (false) | 2 (true) | 3 i8 | 4 i16 | 5 i32 | 6 i64 | 7 u64 | 8 bits:i64 (a double)
 *        | 9 length:varint bytes (a string) | 10 head value* (an array) | 11 head member* (an object)
 *        | 12 number:i32 (a link to a large value)
 * head   = length:u16 children:u16       length = bytes of the children
 * member = length:varint name value
 * </pre>
 */
public final class PackedJson implements Json {
    /**
     * The maximum size of a packed array or object; a bigger one becomes a large value. A change copies the whole
     * packed value, which takes about 0.2 µs at this size. With its length prefixes it just fits into one list chunk.
     */
    public static final int BYTES_MAX = 4000;

    /** The size of a container's tag and head. */
    static final int HEAD_BYTES = 5;

    static final int NULL_TAG = 0;
    static final int FALSE_TAG = 1;
    static final int TRUE_TAG = 2;
    static final int I8_TAG = 3;
    static final int I16_TAG = 4;
    static final int I32_TAG = 5;
    static final int I64_TAG = 6;
    static final int U64_TAG = 7;
    static final int DOUBLE_TAG = 8;
    static final int STRING_TAG = 9;
    static final int ARRAY_TAG = 10;
    static final int OBJECT_TAG = 11;
    static final int LARGE_TAG = 12;

    public static final PackedJson NULL = new PackedJson(new byte[] {NULL_TAG}, 0);
    public static final PackedJson FALSE = new PackedJson(new byte[] {FALSE_TAG}, 0);
    public static final PackedJson TRUE = new PackedJson(new byte[] {TRUE_TAG}, 0);
    public static final PackedJson EMPTY_ARRAY = new PackedJson(new byte[] {ARRAY_TAG, 0, 0, 0, 0}, 0);
    public static final PackedJson EMPTY_OBJECT = new PackedJson(new byte[] {OBJECT_TAG, 0, 0, 0, 0}, 0);

    /** Up to this length, comparing names byte by byte is faster than a vectorized comparison. */
    private static final int SHORT_NAME_BYTES = 16;

    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    public final byte[] array;
    final int at;

    public PackedJson(byte[] array, int at) {
        this.array = array;
        this.at = at;
    }

    public static PackedJson of(boolean value) {
        return value ? TRUE : FALSE;
    }

    public static PackedJson of(long integer) {
        ByteWriter out = new ByteWriter(16);
        write(out, integer);
        return new PackedJson(out.toArray(), 0);
    }

    public static PackedJson of(double number) {
        ByteWriter out = new ByteWriter(16);
        write(out, number);
        return new PackedJson(out.toArray(), 0);
    }

    public static PackedJson of(Bytes text) {
        ByteWriter out = new ByteWriter(text.length() + 6);
        write(out, text);
        return new PackedJson(out.toArray(), 0);
    }

    static void write(ByteWriter out, long integer) {
        if (integer == (byte) integer) {
            out.u8(I8_TAG);
            out.u8((int) integer);
        } else if (integer == (short) integer) {
            out.u8(I16_TAG);
            out.u8((int) integer >> 8);
            out.u8((int) integer);
        } else if (integer == (int) integer) {
            out.u8(I32_TAG);
            out.i32((int) integer);
        } else {
            out.u8(I64_TAG);
            out.i64(integer);
        }
    }

    /** Writes an integer above the signed 64-bit range. */
    static void writeUnsigned(ByteWriter out, long bits) {
        out.u8(U64_TAG);
        out.i64(bits);
    }

    public static void write(ByteWriter out, double number) {
        out.u8(DOUBLE_TAG);
        out.i64(Double.doubleToLongBits(number));
    }

    static void write(ByteWriter out, Bytes text) {
        out.u8(STRING_TAG);
        out.bytes(text);
    }

    /** The end of the value that starts at an offset. */
    static int end(byte[] array, int at) {
        return switch (array[at]) {
            case NULL_TAG, FALSE_TAG, TRUE_TAG -> at + 1;
            case I8_TAG -> at + 2;
            case I16_TAG -> at + 3;
            case I32_TAG, LARGE_TAG -> at + 5;
            case I64_TAG, U64_TAG, DOUBLE_TAG -> at + 9;
            case STRING_TAG -> textEnd(array, at + 1);
            default -> at + HEAD_BYTES + u16(array, at + 1);
        };
    }

    /** The end of the length-prefixed name or string that starts at an offset. */
    static int textEnd(byte[] array, int at) {
        int length = Packed.readVarint(array, at);
        return at + Packed.varintBytes(length) + length;
    }

    static Bytes textAt(byte[] array, int at) {
        int length = Packed.readVarint(array, at);
        return Bytes.of(array, at + Packed.varintBytes(length), length);
    }

    private static int u16(byte[] array, int at) {
        return (short) SHORT.get(array, at) & 0xFFFF;
    }

    @Override
    public Kind kind() {
        return switch (array[at]) {
            case NULL_TAG -> Kind.NULL;
            case FALSE_TAG, TRUE_TAG -> Kind.BOOLEAN;
            case I8_TAG, I16_TAG, I32_TAG, I64_TAG, U64_TAG -> Kind.INTEGER;
            case DOUBLE_TAG -> Kind.NUMBER;
            case STRING_TAG -> Kind.STRING;
            case ARRAY_TAG -> Kind.ARRAY;
            default -> Kind.OBJECT;
        };
    }

    public boolean booleanValue() {
        return array[at] == TRUE_TAG;
    }

    /** Whether this is an integer in the signed 64-bit range. */
    public boolean isLong() {
        return array[at] >= I8_TAG && array[at] <= I64_TAG;
    }

    /** An integer's value, or a link's number. For an integer above the signed range, returns its raw bits. */
    public long integer() {
        return switch (array[at]) {
            case I8_TAG -> array[at + 1];
            case I16_TAG -> (short) SHORT.get(array, at + 1);
            case I32_TAG, LARGE_TAG -> (int) INT.get(array, at + 1);
            default -> (long) LONG.get(array, at + 1);
        };
    }

    /** Any number as a double, rounded if necessary. */
    public double number() {
        if (array[at] == DOUBLE_TAG) {
            return Double.longBitsToDouble((long) LONG.get(array, at + 1));
        }
        long integer = integer();
        if (array[at] == U64_TAG) {
            // Halve it and keep a sticky low bit, so that it rounds like the full value.
            return ((integer >>> 1) | (integer & 1)) * 2.0;
        }
        return (double) integer;
    }

    /** A string's content, as an immutable slice. */
    public Bytes text() {
        return textAt(array, at + 1);
    }

    public boolean isContainer() {
        return array[at] >= ARRAY_TAG;
    }

    public boolean isObject() {
        return array[at] == OBJECT_TAG;
    }

    @Override
    public int size() {
        return isContainer() ? u16(array, at + 3) : 0;
    }

    /** The offset of a child's value, which in an object follows its name. */
    public int valueAt(int child) {
        return isObject() ? textEnd(array, child) : child;
    }

    /** The start offset of each child, including its name, followed by the end offset of the last child. */
    public int[] starts() {
        int[] starts = new int[size() + 1];
        int child = at + HEAD_BYTES;
        for (int i = 0; i < starts.length - 1; i++) {
            starts[i] = child;
            child = end(array, valueAt(child));
        }
        starts[starts.length - 1] = child;
        return starts;
    }

    @Override
    public Json at(int position) {
        Objects.checkIndex(position, size());
        int child = at + HEAD_BYTES;
        for (int i = 0; i < position; i++) {
            child = end(array, valueAt(child));
        }
        return new PackedJson(array, valueAt(child));
    }

    @Override
    public @Nullable Member member(Bytes name) {
        if (!isObject()) {
            return null;
        }
        int size = size();
        int member = at + HEAD_BYTES;
        for (int i = 0; i < size; i++) {
            int length = Packed.readVarint(array, member);
            int start = member + Packed.varintBytes(length);
            int value = start + length;
            if (length == name.length() && isAt(name, start)) {
                return new Member(i, new PackedJson(array, value));
            }
            member = end(array, value);
        }
        return null;
    }

    /** Whether a name is stored at an offset. Short names are compared from the end, where they usually differ. */
    private boolean isAt(Bytes name, int start) {
        if (name.length() > SHORT_NAME_BYTES) {
            return name.contentEquals(array, start, start + name.length());
        }
        byte[] wanted = name.array();
        int offset = name.offset();
        int left = name.length();
        while (left > 0 && array[start + left - 1] == wanted[offset + left - 1]) {
            left--;
        }
        return left == 0;
    }

    @Override
    public void forEach(int from, Visitor visitor) {
        int size = size();
        int child = at + HEAD_BYTES;
        for (int i = 0; i < size; i++) {
            int value = valueAt(child);
            if (i >= from && !visitor.visit(i, new PackedJson(array, value))) {
                return;
            }
            child = end(array, value);
        }
    }

    @Override
    public void forEachChild(NamedVisitor visitor) {
        boolean isObject = isObject();
        int child = at + HEAD_BYTES;
        boolean more = true;
        for (int left = size(); more && left > 0; left--) {
            int value = valueAt(child);
            more = visitor.visit(isObject ? textAt(array, child) : null, new PackedJson(array, value));
            child = end(array, value);
        }
    }

    @Override
    public long bytes() {
        return (long) end(array, at) - at;
    }

    @Override
    public Json copy() {
        return this;
    }
}
