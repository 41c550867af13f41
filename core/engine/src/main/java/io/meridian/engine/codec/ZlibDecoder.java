// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.Arrays;
import java.util.zip.Adler32;

/**
 * Decodes a zlib stream (RFC 1950 and 1951). Not thread-safe.
 *
 * <p>The JDK's Inflater calls the system's library, whose builds and versions differ in the irregular streams that they
 * accept. Clients can put any stream into the log, and all replicas must agree on it.
 */
final class ZlibDecoder {
    /** Deflate with a window of 32 KiB. */
    private static final int METHOD = 0x78;

    private static final int HAS_DICTIONARY = 0x20;
    private static final int END_OF_BLOCK = 256;
    private static final int LONGEST_MATCH = 285;
    private static final int LITERAL_CODES_MAX = 288;
    private static final int DISTANCE_CODES_MAX = 32;
    private static final int LAST_DISTANCE = 29;

    /** The order in which a block lists the code lengths of its code lengths. */
    private static final byte[] LENGTH_ORDER = {16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15};

    private final byte[] out;
    private final byte[] lengths = new byte[LITERAL_CODES_MAX + DISTANCE_CODES_MAX];
    private final Code fixedLiterals = new Code();
    private final Code fixedDistances = new Code();
    private final Code literals = new Code();
    private final Code distances = new Code();

    private Bytes in = Bytes.EMPTY;
    // May pass the end, where the input counts as zeros that can be looked at but not consumed.
    private int at;
    private long bits;
    private int bitCount;
    private int written;

    /** @param bytesMax the most that a stream may expand to */
    ZlibDecoder(int bytesMax) {
        out = new byte[bytesMax];
        // RFC 1951, 3.2.6.
        Arrays.fill(lengths, 0, LITERAL_CODES_MAX, (byte) 8);
        Arrays.fill(lengths, 144, 256, (byte) 9);
        Arrays.fill(lengths, 256, 280, (byte) 7);
        Arrays.fill(lengths, LITERAL_CODES_MAX, lengths.length, (byte) 5);
        fixedLiterals.define(0, LITERAL_CODES_MAX);
        fixedDistances.define(LITERAL_CODES_MAX, DISTANCE_CODES_MAX);
    }

    /** Returns the content in an array of its own; throws CorruptBytesException for a malformed stream. */
    Bytes decode(Bytes stream) {
        in = stream;
        at = 0;
        bits = 0;
        bitCount = 0;
        written = 0;
        check(take(8) == METHOD && (take(8) & HAS_DICTIONARY) == 0);
        boolean isLast = false;
        while (!isLast) {
            isLast = take(1) == 1;
            switch (take(2)) {
                case 0 -> copyStored();
                case 1 -> decodeBlock(fixedLiterals, fixedDistances);
                case 2 -> {
                    readCodes();
                    decodeBlock(literals, distances);
                }
                default -> check(false);
            }
        }
        alignToByte();
        Adler32 sum = new Adler32();
        sum.update(out, 0, written);
        check(at + Integer.BYTES == in.length());
        check(Integer.reverseBytes(take(16) | (take(16) << 16)) == (int) sum.getValue());
        return Bytes.of(Arrays.copyOf(out, written));
    }

    private void copyStored() {
        alignToByte();
        int length = take(16);
        check((length ^ take(16)) == 0xFFFF);
        alignToByte();
        check(length <= in.length() - at && length <= out.length - written);
        in.slice(at, at + length).copyTo(out, written);
        at += length;
        written += length;
    }

    private void readCodes() {
        int literalCount = take(5) + 257;
        int distanceCount = take(5) + 1;
        int listed = take(4) + 4;
        for (int i = 0; i < LENGTH_ORDER.length; i++) {
            lengths[LENGTH_ORDER[i]] = (byte) (i < listed ? take(3) : 0);
        }
        Code ofLengths = literals;
        ofLengths.define(0, LENGTH_ORDER.length);
        int total = literalCount + distanceCount;
        int next = 0;
        while (next < total) {
            int symbol = ofLengths.read();
            int repeats = symbol < 16 ? 1 : symbol == 16 ? 3 + take(2) : symbol == 17 ? 3 + take(3) : 11 + take(7);
            check(next + repeats <= total && (symbol != 16 || next > 0));
            int length = symbol < 16 ? symbol : symbol == 16 ? lengths[next - 1] : 0;
            Arrays.fill(lengths, next, next + repeats, (byte) length);
            next += repeats;
        }
        literals.define(0, literalCount);
        distances.define(literalCount, distanceCount);
    }

    private void decodeBlock(Code literalCode, Code distanceCode) {
        for (int symbol = literalCode.read(); symbol != END_OF_BLOCK; symbol = literalCode.read()) {
            if (symbol < END_OF_BLOCK) {
                check(written < out.length);
                out[written++] = (byte) symbol;
                continue;
            }
            check(symbol <= LONGEST_MATCH);
            int length = symbol == LONGEST_MATCH ? 258 : 3 + withExtraBits(symbol - END_OF_BLOCK - 1, 2);
            int distanceSymbol = distanceCode.read();
            check(distanceSymbol <= LAST_DISTANCE);
            int distance = 1 + withExtraBits(distanceSymbol, 1);
            check(distance <= written && length <= out.length - written);
            // Byte by byte, because a match may overlap its own output.
            int end = written + length;
            for (int to = written; to < end; to++) {
                out[to] = out[to - distance];
            }
            written = end;
        }
    }

    /** The tables of RFC 1951, 3.2.5: a symbol is an exponent and a mantissa, and the lower bits follow it. */
    private int withExtraBits(int symbol, int mantissaBits) {
        int extraBits = (symbol >> mantissaBits) - 1;
        int leadingOne = 1 << mantissaBits;
        return extraBits <= 0 ? symbol : ((leadingOne | (symbol & (leadingOne - 1))) << extraBits) + take(extraBits);
    }

    /** Consumes up to 16 bits. */
    private int take(int count) {
        int value = peek() & ((1 << count) - 1);
        bits >>>= count;
        bitCount -= count;
        return value;
    }

    /** At least the next 16 bits. */
    private int peek() {
        if (bitCount < 16) {
            check(at - in.length() < Long.BYTES);
            for (; bitCount < 48; bitCount += 8, at++) {
                bits |= (at < in.length() ? in.at(at) & 0xFFL : 0) << bitCount;
            }
        }
        return (int) bits;
    }

    private void alignToByte() {
        at -= bitCount / 8;
        bits = 0;
        bitCount = 0;
    }

    private static void check(boolean isValid) {
        if (!isValid) {
            throw new CorruptBytesException("a compressed chunk is malformed or too long");
        }
    }

    /** A canonical Huffman code. It may be incomplete. */
    private final class Code {
        private static final int BITS_MAX = 15;

        /** Longer codes are read bit by bit, so that a block's header cannot cause much work. */
        private static final int TABLE_BITS = 10;

        // By the next bits of the input: the symbol times 16 plus its length, or 0 for a longer code.
        private final short[] table = new short[1 << TABLE_BITS];
        private final int[] countByLength = new int[BITS_MAX + 1];
        private final short[] symbolsInOrder = new short[LITERAL_CODES_MAX];

        /** Takes the code lengths from a range of {@code lengths}. */
        void define(int from, int count) {
            Arrays.fill(table, (short) 0);
            Arrays.fill(countByLength, 0);
            int code = 0;
            int index = 0;
            for (int length = 1; length <= BITS_MAX; length++, code <<= 1) {
                for (int symbol = 0; symbol < count; symbol++) {
                    if (lengths[from + symbol] != length) {
                        continue;
                    }
                    check(code < 1 << length);
                    if (length <= TABLE_BITS) {
                        for (int i = Integer.reverse(code) >>> (32 - length); i < table.length; i += 1 << length) {
                            table[i] = (short) ((symbol << 4) | length);
                        }
                    }
                    code++;
                    countByLength[length]++;
                    symbolsInOrder[index++] = (short) symbol;
                }
            }
        }

        int read() {
            int entry = table[peek() & (table.length - 1)];
            if (entry != 0) {
                bits >>>= entry & 15;
                bitCount -= entry & 15;
                return entry >> 4;
            }
            // The rank of the bits so far among the codes of their length.
            int rank = 0;
            int index = 0;
            for (int length = 1; ; length++) {
                check(length <= BITS_MAX);
                rank = 2 * rank + take(1);
                if (rank < countByLength[length]) {
                    return symbolsInOrder[index + rank];
                }
                rank -= countByLength[length];
                index += countByLength[length];
            }
        }
    }
}
