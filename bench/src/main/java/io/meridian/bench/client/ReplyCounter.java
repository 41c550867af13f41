// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Counts RESP2 replies in a byte stream without storing them; arrays are not supported. Not thread-safe.
 *
 * <p>The input may be split at any byte.
 */
public final class ReplyCounter {
    private static final int ERROR_LENGTH_MAX = 200;

    private final StringBuilder error = new StringBuilder();
    private long replies;
    private long nils;
    private long errors;
    // The type byte of the current reply; 0 between replies.
    private int kind;
    private boolean negative;
    private long number;
    // The remaining bytes of the current bulk string, including its CRLF.
    private long skip;

    /** Consumes the buffer; throws IllegalStateException for an array or invalid RESP. */
    public void read(ByteBuffer in) {
        while (in.hasRemaining()) {
            readOne(in);
        }
    }

    /** Consumes the buffer up to the end of the next reply; returns false if the buffer ended before that. */
    public boolean readOne(ByteBuffer in) {
        long before = replies;
        while (replies == before && in.hasRemaining()) {
            if (skip > 0) {
                int step = (int) Math.min(skip, in.remaining());
                in.position(in.position() + step);
                skip -= step;
                if (skip == 0) {
                    replies++;
                }
            } else if (kind == 0) {
                startReply(in.get());
            } else {
                line(in);
            }
        }
        return replies > before;
    }

    private void startReply(byte first) {
        if (first != '+' && first != '-' && first != ':' && first != '$' && first != '_') {
            throw new IllegalStateException("unexpected reply type byte " + first);
        }
        kind = first;
        negative = false;
        number = 0;
        if (first == '-') {
            errors++;
        }
    }

    private void line(ByteBuffer in) {
        byte next = in.get();
        if (next == '\n') {
            finishLine();
        } else if (kind == '$') {
            if (next == '-') {
                negative = true;
            } else if (next != '\r') {
                number = number * 10 + (next - '0');
            }
        } else if (kind == '-' && errors == 1 && next != '\r' && error.length() < ERROR_LENGTH_MAX) {
            error.append((char) next);
        }
    }

    private void finishLine() {
        if (kind == '$' && !negative) {
            skip = number + 2;
        } else {
            replies++;
            if (kind == '$' || kind == '_') {
                nils++;
            }
        }
        kind = 0;
    }

    /** The number of complete replies. */
    public long replies() {
        return replies;
    }

    /** The number of nil replies. */
    public long nils() {
        return nils;
    }

    /** The number of error replies. */
    public long errors() {
        return errors;
    }

    /** The text of the first error; empty if there was none. */
    public String firstError() {
        return error.toString();
    }

    /** Encodes a command in RESP. */
    public static byte[] encode(String... args) {
        StringBuilder text = new StringBuilder("*").append(args.length).append("\r\n");
        for (String word : args) {
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
