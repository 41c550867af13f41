// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.QuotedArg;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes commands from a growing array: RESP arrays of bulk strings, and inline commands.
 *
 * <p>Decoding resumes where it stopped in an incomplete command, so each byte is examined once. Follows networking.c
 * (processMultibulkBuffer, processInlineBuffer), including its error texts. Not thread-safe.
 */
final class RespDecoder {
    private static final int NONE = -1;

    private final int requestBytesMax;
    private final Args args = new Args();
    private boolean isAuthenticated;
    // The read position in the current command. All positions are indexes into the array passed to decode.
    private int position;
    private int argsLeft = NONE;
    private int bulkLength = NONE;
    private int bytes;
    // Where to resume the search for the end of an inline command.
    private int scanned;

    RespDecoder(int requestBytesMax) {
        this.requestBytesMax = requestBytesMax;
    }

    /** Sets whether the connection is authenticated, and so may send large commands. */
    void setAuthenticated(boolean authenticated) {
        this.isAuthenticated = authenticated;
    }

    /** The decoded command, valid until the next call of decode. Empty for a blank line or an empty array. */
    Args args() {
        return args;
    }

    /** The index just past the last decoded command. */
    int position() {
        return position;
    }

    /** A lower bound on the size of the command that begins at the given index, for sizing the array. */
    int neededFrom(int start) {
        return bulkLength == NONE ? 0 : position - start + bulkLength + 2;
    }

    /** Restarts decoding at an index: at the next command, or at the same one after its bytes were moved. */
    void restart(int from) {
        position = from;
        argsLeft = NONE;
        bulkLength = NONE;
        scanned = from;
    }

    /** Restarts at index 0 of another array. Drops the old array, and frees an unusually large argument list. */
    void reset() {
        restart(0);
        args.release();
    }

    /**
     * Continues decoding the current command.
     *
     * @param array holds the command from the index given to restart; may be a different array with the same bytes
     * @param end the index just past the received bytes
     * @return whether the command is complete
     */
    boolean decode(byte[] array, int end) throws RespProtocolException {
        if (argsLeft == NONE) {
            if (position == end) {
                return false;
            }
            if (array[position] != '*') {
                return decodeInline(array, end);
            }
            int start = position;
            long count = number(array, end, "invalid multibulk length", "too big mbulk count string");
            if (count == INCOMPLETE) {
                position = start;
                return false;
            }
            if (count > RespLimits.ARGS_MAX) {
                throw tooLarge("invalid multibulk length", RespLimits.ARGS_MAX + " arguments");
            }
            if (!isAuthenticated && count > RespLimits.UNAUTHENTICATED_ARGS_MAX) {
                throw tooLarge(
                        "unauthenticated multibulk length",
                        RespLimits.UNAUTHENTICATED_ARGS_MAX + " arguments before a login");
            }
            args.begin(array);
            bytes = 0;
            argsLeft = (int) Math.max(0, count);
        } else {
            args.moved(array);
        }
        while (argsLeft > 0) {
            if (!decodeBulk(array, end)) {
                return false;
            }
        }
        argsLeft = NONE;
        return true;
    }

    private boolean decodeBulk(byte[] array, int end) throws RespProtocolException {
        if (bulkLength == NONE) {
            if (position == end) {
                return false;
            }
            if (array[position] != '$') {
                throw new RespProtocolException(
                        Errors.quoting("ERR Protocol error: expected '$', got '", Bytes.of(array, position, 1), "'"));
            }
            int start = position;
            long length = number(array, end, "invalid bulk length", "too big bulk count string");
            if (length == INCOMPLETE) {
                position = start;
                return false;
            }
            if (length < 0) {
                throw new RespProtocolException("ERR Protocol error: invalid bulk length");
            }
            if (length > Integer.MAX_VALUE / 2) {
                throw tooLarge("invalid bulk length", Math.min(requestBytesMax, Integer.MAX_VALUE / 2) + " bytes");
            }
            if (!isAuthenticated && exceedsUnauthenticatedLimit(length)) {
                throw tooLarge(
                        "unauthenticated bulk length",
                        "%d bytes, and %d for the command, before a login"
                                .formatted(
                                        RespLimits.UNAUTHENTICATED_BYTES_MAX, RespLimits.UNAUTHENTICATED_REQUEST_MAX));
            }
            if (bytes + length > requestBytesMax) {
                throw new RespProtocolException(
                        Errors.requestTooLarge(requestBytesMax, bytes + length).line());
            }
            bulkLength = (int) length;
        }
        if (end - position < bulkLength + 2) {
            return false;
        }
        args.add(position, position + bulkLength);
        bytes += bulkLength;
        position += bulkLength + 2;
        bulkLength = NONE;
        argsLeft--;
        return true;
    }

    private boolean exceedsUnauthenticatedLimit(long length) {
        return length > RespLimits.UNAUTHENTICATED_BYTES_MAX || bytes + length > RespLimits.UNAUTHENTICATED_REQUEST_MAX;
    }

    private static final long INCOMPLETE = Long.MIN_VALUE;
    /** Any number with this many digits fits into a long. */
    private static final int DIGITS_MAX = 18;

    /** Consumes a line such as "*3\r\n" or "$5\r\n", and parses its number as strictly as Redis' string2ll. */
    private long number(byte[] array, int end, String malformed, String tooLong) throws RespProtocolException {
        int i = position + 1;
        boolean negative = i < end && array[i] == '-';
        if (negative) {
            i++;
        }
        int first = i;
        long value = 0;
        int digit;
        while (i < end && (digit = array[i] - '0') >= 0 && digit <= 9) {
            value = value * 10 + digit;
            i++;
        }
        if (i + 1 >= end || array[i] != '\r') {
            return checkIncompleteLine(array, i, end, malformed, tooLong);
        }
        int digits = i - first;
        boolean hasLeadingZero = digits > 0 && array[first] == '0' && (digits > 1 || negative);
        if (digits == 0 || digits > DIGITS_MAX || hasLeadingZero) {
            throw new RespProtocolException("ERR Protocol error: " + malformed);
        }
        position = i + 2;
        return negative ? -value : value;
    }

    /**
     * Handles a line whose digits are not followed by a line end. It is rejected only once it is complete or too long.
     */
    private long checkIncompleteLine(byte[] array, int from, int end, String malformed, String tooLong)
            throws RespProtocolException {
        for (int i = from; i + 1 < end; i++) {
            if (array[i] == '\r') {
                throw new RespProtocolException("ERR Protocol error: " + malformed);
            }
        }
        if (end - position > lineBytesMax()) {
            throw tooLarge(tooLong, lineBytesMax() + " bytes");
        }
        return INCOMPLETE;
    }

    /** Redis' text comes first, for clients that look for it. */
    private static RespProtocolException tooLarge(String redisText, String limit) {
        return new RespProtocolException("ERR Protocol error: " + redisText + ". Limit: " + limit);
    }

    private int lineBytesMax() {
        return isAuthenticated ? RespLimits.LINE_BYTES_MAX : RespLimits.UNAUTHENTICATED_BYTES_MAX;
    }

    private boolean decodeInline(byte[] array, int end) throws RespProtocolException {
        int newline = scanned;
        while (newline < end && array[newline] != '\n') {
            newline++;
        }
        scanned = newline;
        if (newline - position > lineBytesMax()) {
            throw tooLarge("too big inline request", lineBytesMax() + " bytes");
        }
        if (newline == end) {
            return false;
        }
        int lineEnd = newline > position && array[newline - 1] == '\r' ? newline - 1 : newline;
        List<byte[]> words = split(array, position, lineEnd);
        position = newline + 1;
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (byte[] word : words) {
            joined.writeBytes(word);
        }
        args.begin(joined.toByteArray());
        int start = 0;
        for (byte[] word : words) {
            args.add(start, start + word.length);
            start += word.length;
        }
        return true;
    }

    /** Splits a line into arguments at whitespace, with quoting as in redis-cli (sds.c, sdssplitargs). */
    private static List<byte[]> split(byte[] array, int from, int end) throws RespProtocolException {
        List<byte[]> words = new ArrayList<>();
        int i = from;
        while (true) {
            while (i < end && isSpace(array[i])) {
                i++;
            }
            if (i >= end) {
                return words;
            }
            ByteArrayOutputStream word = new ByteArrayOutputStream();
            i = readArgument(array, i, end, word);
            words.add(word.toByteArray());
        }
    }

    private static int readArgument(byte[] array, int from, int end, ByteArrayOutputStream word)
            throws RespProtocolException {
        int i = from;
        while (i < end && !endsArgument(array[i])) {
            if (array[i] == '"' || array[i] == '\'') {
                i = QuotedArg.read(array, i, end, word);
                if (i < 0 || (i < end && !isSpace(array[i]))) {
                    throw unbalanced();
                }
                return i;
            } else {
                word.write(array[i++]);
            }
        }
        return i;
    }

    /**
     * Whether a byte ends an argument. As in sds.c, a vertical tab or form feed does not, but is skipped between
     * arguments.
     */
    private static boolean endsArgument(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || (b >= 9 && b <= 13);
    }

    private static RespProtocolException unbalanced() {
        return new RespProtocolException("ERR Protocol error: unbalanced quotes in request");
    }
}
