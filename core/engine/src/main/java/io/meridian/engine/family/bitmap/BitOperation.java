// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The BITOP operations. Shorter sources are padded with zeros. */
enum BitOperation {
    AND,
    OR,
    XOR,
    NOT,
    /** Bits set in the first source and in no other. */
    DIFF,
    /** Bits set in any other source but not in the first. */
    DIFF1,
    /** Bits set in the first source and in at least one other. */
    ANDOR,
    /** Bits set in exactly one source. */
    ONE;

    private static final int BLOCK_BYTES = 1 << 13;
    private static final Reply.Failure NOT_NEEDS_ONE_SOURCE =
            new Reply.Failure("ERR BITOP NOT must be called with a single source key.");

    static BitOperation named(Args args, int at) {
        for (BitOperation one : values()) {
            if (args.isWord(at, one.name())) {
                return one;
            }
        }
        throw Errors.syntax();
    }

    void checkSources(int count) {
        if (this == NOT && count != 1) {
            throw new CommandException(NOT_NEEDS_ONE_SOURCE);
        }
        if ((this == DIFF || this == DIFF1 || this == ANDOR) && count < 2) {
            throw new CommandException("ERR BITOP " + name() + " must be called with at least two source keys.");
        }
    }

    /** Combines the sources into a new array of the given length, which is that of the longest source. */
    byte[] of(List<Bytes> sources, int length) {
        byte[] all = new byte[length];
        // The result of AND is zero past the end of the shortest source.
        int end = this == AND ? sources.stream().mapToInt(Bytes::length).min().orElse(0) : length;
        Block block = new Block(Math.min(end, BLOCK_BYTES));
        Bytes first = sources.getFirst();
        List<Bytes> others = new ArrayList<>(sources.subList(1, sources.size()));
        for (int from = 0; from < end; from += BLOCK_BYTES) {
            int start = from;
            // Drop exhausted sources, so that a short source costs only its own length.
            others.removeIf(other -> other.length() <= start);
            combine(block, first, others, from);
            System.arraycopy(block.result, 0, all, from, Math.min(block.result.length, end - from));
        }
        return all;
    }

    private void combine(Block block, Bytes first, List<Bytes> others, int from) {
        switch (this) {
            case AND -> {
                block.begin(first, from);
                others.forEach(other -> block.and(other, from));
            }
            case OR -> {
                block.begin(first, from);
                others.forEach(other -> block.or(other, from));
            }
            case XOR -> {
                block.begin(first, from);
                others.forEach(other -> block.xor(other, from));
            }
            case NOT -> {
                block.begin(first, from);
                block.invert();
            }
            case DIFF -> {
                block.begin(Bytes.EMPTY, from);
                others.forEach(other -> block.or(other, from));
                block.invert();
                block.and(first, from);
            }
            case DIFF1 -> {
                // (first OR others) XOR first.
                block.begin(first, from);
                others.forEach(other -> block.or(other, from));
                block.xor(first, from);
            }
            case ANDOR -> {
                block.begin(Bytes.EMPTY, from);
                others.forEach(other -> block.or(other, from));
                block.and(first, from);
            }
            case ONE -> {
                block.begin(first, from);
                others.forEach(other -> block.orOnce(other, from));
                block.removeRepeated();
            }
        }
    }

    /**
     * One block of the result, computed from the same block of each source so that the data stays in the CPU cache.
     * Sources are copied first, because the JIT vectorizes only loops whose arrays share an index.
     */
    private static final class Block {
        private final byte[] result;
        private final byte[] read;
        private final byte[] repeated;

        Block(int length) {
            result = new byte[length];
            read = new byte[length];
            repeated = new byte[length];
        }

        void begin(Bytes source, int from) {
            Arrays.fill(result, read(source, from, result), result.length, (byte) 0);
            Arrays.fill(repeated, (byte) 0);
        }

        /** Returns the number of bytes copied. */
        private static int read(Bytes source, int from, byte[] into) {
            int start = Math.min(from, source.length());
            int count = Math.min(into.length, source.length() - start);
            System.arraycopy(source.array(), source.offset() + start, into, 0, count);
            return count;
        }

        void invert() {
            for (int i = 0; i < result.length; i++) {
                result[i] = (byte) ~result[i];
            }
        }

        void and(Bytes source, int from) {
            int count = read(source, from, read);
            for (int i = 0; i < count; i++) {
                result[i] &= read[i];
            }
            Arrays.fill(result, count, result.length, (byte) 0);
        }

        void or(Bytes source, int from) {
            int count = read(source, from, read);
            for (int i = 0; i < count; i++) {
                result[i] |= read[i];
            }
        }

        void xor(Bytes source, int from) {
            int count = read(source, from, read);
            for (int i = 0; i < count; i++) {
                result[i] ^= read[i];
            }
        }

        /** Like {@link #or}, but also records the bits that were already set. */
        void orOnce(Bytes source, int from) {
            int count = read(source, from, read);
            // Two loops, because the JIT does not vectorize the fused one, which takes four times as long.
            for (int i = 0; i < count; i++) {
                repeated[i] |= (byte) (result[i] & read[i]);
            }
            for (int i = 0; i < count; i++) {
                result[i] |= read[i];
            }
        }

        void removeRepeated() {
            for (int i = 0; i < result.length; i++) {
                result[i] &= (byte) ~repeated[i];
            }
        }
    }
}
