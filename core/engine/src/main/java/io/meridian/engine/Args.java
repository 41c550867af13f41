// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One command line: the command name at index 0, then its arguments.
 *
 * <p>It may be a view of a frontend's buffer that is reused for the next command, so it is valid only during the call
 * that receives it. To keep it, use {@link #retained()}. Not thread-safe while it is being refilled.
 */
public final class Args {
    /** The overhead of one argument: its bounds, and the slice that a parser creates for it. */
    private static final int ARG_BYTES = 40;

    private static final int RETAINED_ARGS_MAX = 4096;
    private static final int INITIAL_BOUNDS = 16;
    private static final byte[] EMPTY = new byte[0];

    private byte[] array;
    // The start and end of argument i are at 2i and 2i+1.
    private int[] bounds;
    private int count;
    private int featureLevel;
    private boolean isFromScript;
    private Bytes attached = Bytes.EMPTY;

    public Args() {
        this.array = EMPTY;
        this.bounds = new int[INITIAL_BOUNDS];
    }

    /** Creates a command line with its own array, for tests and callers outside the hot path. */
    public static Args of(String... arguments) {
        return of(Arrays.stream(arguments).map(Bytes::of).toList());
    }

    public static Args of(List<Bytes> arguments) {
        int total = 0;
        for (Bytes argument : arguments) {
            total += argument.length();
        }
        Args args = new Args();
        byte[] joined = new byte[total];
        args.begin(joined);
        int at = 0;
        for (Bytes argument : arguments) {
            argument.copyTo(joined, at);
            args.add(at, at + argument.length());
            at += argument.length();
        }
        return args;
    }

    /** Clears this command line and points it at another array. */
    public void begin(byte[] array) {
        this.array = array;
        this.count = 0;
        this.featureLevel = 0;
        this.isFromScript = false;
        this.attached = Bytes.EMPTY;
    }

    /** Clears a reused command line, so that it keeps neither its array nor an unusually long argument list. */
    public void release() {
        begin(EMPTY);
        if (capacity() > RETAINED_ARGS_MAX) {
            bounds = new int[INITIAL_BOUNDS];
        }
    }

    /** Points this command line at a larger copy of its array. */
    public void moved(byte[] to) {
        this.array = to;
    }

    /** Appends an argument as a slice of the array: start inclusive, end exclusive. */
    public void add(int start, int end) {
        if (2 * count == bounds.length) {
            bounds = Arrays.copyOf(bounds, bounds.length * 2);
        }
        bounds[2 * count] = start;
        bounds[2 * count + 1] = end;
        count++;
    }

    /** A copy with its own array, which is safe to keep. */
    public Args retained() {
        Args copy = new Args();
        byte[] joined = new byte[byteCount()];
        copy.bounds = new int[Math.max(2, 2 * count)];
        copy.begin(joined);
        int at = 0;
        for (int i = 0; i < count; i++) {
            int length = lengthAt(i);
            System.arraycopy(array, bounds[2 * i], joined, at, length);
            copy.add(at, at + length);
            at += length;
        }
        copy.featureLevel = featureLevel;
        copy.attached = attached;
        return copy;
    }

    /**
     * Attaches data from the receiving node, which travels with the command: the caller's ACL rights, the configured
     * users, the quotas of the queue or of topics, or a layout generation.
     *
     * @param attachment its array must not change
     */
    public void attach(Bytes attachment) {
        attached = attachment;
    }

    /** The attached bytes; empty for most commands. */
    public Bytes attached() {
        return attached;
    }

    /** Declares that the command needs this feature level; called for the command itself and for each newer option. */
    public void requireLevel(int level) {
        featureLevel = Math.max(featureLevel, level);
    }

    /** The highest feature level that the command needs; valid only after parsing. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Marks the command as issued by a script. */
    public void markFromScript() {
        isFromScript = true;
    }

    public boolean isFromScript() {
        return isFromScript;
    }

    /** The number of arguments, including the command name. */
    public int count() {
        return count;
    }

    /** How many arguments fit without an allocation. Only {@link #release} lowers it. */
    public int capacity() {
        return bounds.length / 2;
    }

    /** The total length of all arguments. */
    public int byteCount() {
        int total = 0;
        for (int i = 0; i < count; i++) {
            total += lengthAt(i);
        }
        return total;
    }

    /** The approximate heap bytes of a retained command line and its parsed form. */
    public long heapBytes() {
        return byteCount() + attached.length() + (long) ARG_BYTES * count;
    }

    public byte[] array() {
        return array;
    }

    public int startAt(int index) {
        java.util.Objects.checkIndex(index, count);
        return bounds[2 * index];
    }

    public int lengthAt(int index) {
        java.util.Objects.checkIndex(index, count);
        return bounds[2 * index + 1] - bounds[2 * index];
    }

    /** The argument at an index, as a slice of the buffer; use {@link Bytes#copy()} to keep it. */
    public Bytes bytesAt(int index) {
        return Bytes.of(array, startAt(index), lengthAt(index));
    }

    /** The arguments from an index onward, as slices of the buffer; empty if the index is past the end. */
    public List<Bytes> bytesFrom(int index) {
        return bytesBetween(index, count);
    }

    /** The arguments from one index, inclusive, to another, exclusive, as slices of the buffer. */
    public List<Bytes> bytesBetween(int from, int to) {
        List<Bytes> arguments = new ArrayList<>(Math.max(0, to - from));
        for (int i = from; i < to; i++) {
            arguments.add(bytesAt(i));
        }
        return arguments;
    }

    public String textAt(int index) {
        return bytesAt(index).toString();
    }

    /** Whether the argument at an index equals this upper-case ASCII keyword, ignoring case. */
    public boolean isWord(int index, String upper) {
        int start = startAt(index);
        int length = lengthAt(index);
        if (length != upper.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            int b = array[start + i];
            if (b >= 'a' && b <= 'z') {
                b -= 'a' - 'A';
            }
            if (b != upper.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Whether any argument from an index onward matches this keyword, as in {@link #isWord}. */
    public boolean hasWord(int from, String upper) {
        for (int i = from; i < count; i++) {
            if (isWord(i, upper)) {
                return true;
            }
        }
        return false;
    }

    /** Parses an argument as a signed 64-bit integer, as strictly as Redis' string2ll; throws if it is not one. */
    public long longAt(int index) {
        return Numbers.parseLong(array, startAt(index), lengthAt(index), Errors.NOT_AN_INTEGER);
    }

    /** Like {@link #longAt(int)}, with a command-specific error. */
    public long longAt(int index, Reply.Failure otherwise) {
        return Numbers.parseLong(array, startAt(index), lengthAt(index), otherwise);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(i == 0 ? "" : " ").append(bytesAt(i));
        }
        return text.toString();
    }
}
