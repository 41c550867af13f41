// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The steps and memory that a script run may still use. Both are counted from what the script does, never from a clock
 * or the JVM heap, so a run hits a limit at the same instruction on every replica.
 *
 * <p>Every allocation is subtracted. When the memory runs out, a run with a collector measures its live memory and is
 * refunded the garbage.
 */
public final class Budget {
    /** The number of bytes that can be scanned or copied in about the time of one step. */
    private static final int BYTES_PER_STEP = 16;

    /** The fixed cost of formatting a non-integer number; its digits are charged on top. */
    private static final int FORMAT_STEPS = 10;

    /** The number of digits that can affect the parsed double; Java's parser ignores the rest. */
    private static final int DIGITS_MAX = 1100;

    private long steps;
    private long memory;
    private long memoryMax;
    private @Nullable Lua collector;
    // Bytes of objects that the collector cannot see and that live until the run ends.
    private long permanent;

    /** Whether a host function is running, as opposed to the interpreter. */
    boolean isInHost;

    /**
     * Bytes allocated by host functions that have not returned yet. The collector cannot see their variables, so all of
     * these bytes count as live.
     */
    long pinned;

    /**
     * Sets the limits for a new run.
     *
     * @param steps instructions, or equivalent work in library functions; an upper bound, because each loop
     *     iteration is charged for its whole body
     * @param memory the bytes that may be in use
     * @param collector measures live memory; null if garbage counts as in use
     */
    void refill(long steps, long memory, @Nullable Lua collector) {
        this.steps = steps;
        this.memory = memory;
        this.memoryMax = memory;
        this.collector = collector;
        permanent = 0;
        pinned = 0;
        isInHost = true;
    }

    public long stepsLeft() {
        return steps;
    }

    public long memoryLeft() {
        return memory;
    }

    /** Charges for steps of work before they are done. */
    public void spend(long count) {
        steps -= count;
        if (steps < 0) {
            throw new LimitException("script ran too many instructions");
        }
    }

    /** Charges for scanning or copying this many bytes. */
    public void spendBytes(long length) {
        if (length >= BYTES_PER_STEP) {
            spend(length / BYTES_PER_STEP);
        }
    }

    /** Charges for parsing a number of this many characters. */
    public void spendParsing(int length) {
        spend(length < DIGITS_MAX ? length : DIGITS_MAX + length / BYTES_PER_STEP);
    }

    /**
     * Charges for formatting a number. Integers are free; other numbers cost by the digits of their exact value,
     * estimated from the exponent.
     */
    public void spendFormatting(double number) {
        if (number != (long) number) {
            spend(FORMAT_STEPS + Math.abs(Math.getExponent(number)));
        }
    }

    /** Charges for memory before it is allocated, including the steps to write it. */
    public void allocate(long bytes) {
        allocate(bytes, null);
    }

    /**
     * Charges for memory while values are being passed between two functions.
     *
     * @param inTransit a value, or an array of values, that neither function holds at this moment
     */
    void allocate(long bytes, @Nullable Object inTransit) {
        memory -= bytes;
        if (memory < 0) {
            collect(bytes, inTransit);
        }
        if (isInHost) {
            pinned += bytes;
        }
        spendBytes(bytes);
    }

    /** Charges for memory that counts as live until the run ends. */
    public void allocatePermanently(long bytes) {
        allocate(bytes);
        permanent += bytes;
    }

    private void collect(long requested, @Nullable Object inTransit) {
        long available = memoryMax - permanent - pinned - requested;
        if (collector != null && available >= 0) {
            memory = available - collector.liveBytes(inTransit);
        }
        if (memory < 0) {
            throw new LimitException("script used too much memory");
        }
    }
}
