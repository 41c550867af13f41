// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.router.common.RequestBudget;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.BooleanSupplier;

/**
 * The input buffer from which one client's commands are decoded. Confined to the event loop.
 *
 * <p>The bytes of a read are decoded in the event loop's scratch array. Only the remainder, usually nothing or a
 * partial command, is copied to an array that the connection owns.
 */
public final class RespInput {
    private static final byte[] EMPTY = new byte[0];
    private static final int SMALL_BYTES = 2 * RequestBudget.SHORT_BYTES_MAX;

    private final RespLoop loop;
    private final RespDecoder decoder;
    private boolean authenticated;
    // The bytes from start to end are unprocessed. The decoder may have read some of them.
    private byte[] array = EMPTY;
    private int start;
    private int end;

    public RespInput(int requestBytesMax, RespLoop loop) {
        this.loop = loop;
        this.decoder = new RespDecoder(requestBytesMax);
    }

    /** Whether a command is a line of an HTTP request, which a browser may have been tricked into sending. */
    public static boolean isHttp(Args line) {
        return line.isWord(0, "POST") || line.isWord(0, "HOST:");
    }

    /** Sets whether the connection is authenticated, and so may send large commands. */
    public void setAuthenticated(boolean isAuthenticated) {
        authenticated = isAuthenticated;
        decoder.setAuthenticated(isAuthenticated);
    }

    /**
     * Copies bytes into the buffer, and lets the consumer process the commands in them.
     *
     * @param consumer calls {@link #next} for each command that it wants; returns false to leave the remaining bytes
     *     unread
     */
    public void feed(ByteBuf bytes, BooleanSupplier consumer) {
        boolean wantsMore = true;
        while (wantsMore && bytes.isReadable()) {
            if (start == end && bytes.readableBytes() <= loop.scratch().length) {
                wantsMore = feedScratch(bytes, consumer);
            } else {
                append(bytes, appendable(bytes.readableBytes()));
                wantsMore = consumer.getAsBoolean();
            }
        }
        trim();
    }

    /**
     * How many bytes to append. If the command's length is known, appends only enough to complete it, so that later
     * commands do not end up in its large array.
     */
    private int appendable(int readable) {
        int missing = decoder.neededFrom(start) - (end - start);
        int wanted = missing > 0 ? Math.min(missing, readable) : readable;
        return authenticated ? wanted : Math.min(wanted, RespLimits.UNAUTHENTICATED_CHUNK_BYTES);
    }

    private boolean feedScratch(ByteBuf bytes, BooleanSupplier consumer) {
        byte[] scratch = loop.scratch();
        int count = bytes.readableBytes();
        bytes.readBytes(scratch, 0, count);
        array = scratch;
        start = 0;
        end = count;
        decoder.restart(0);
        boolean wantsMore = consumer.getAsBoolean();
        int rest = end - start;
        int needed = decoder.neededFrom(start);
        // Do not allocate for a large command yet: it may not have its budget.
        array = rest == 0 ? EMPTY : new byte[needed > RequestBudget.SHORT_BYTES_MAX ? rest : Math.max(rest, needed)];
        System.arraycopy(scratch, start, array, 0, rest);
        // The decoder's indexes refer to the scratch array, so it has to decode the partial command once more.
        decoder.reset();
        start = 0;
        end = rest;
        return wantsMore;
    }

    private void append(ByteBuf bytes, int count) {
        if (array.length - end < count) {
            int rest = end - start;
            byte[] larger = new byte[grown(Math.max(rest + count, decoder.neededFrom(start)))];
            System.arraycopy(array, start, larger, 0, rest);
            array = larger;
            if (start != 0) {
                start = 0;
                decoder.reset();
            }
            end = rest;
        }
        bytes.readBytes(array, end, count);
        end += count;
    }

    /**
     * The new array size for this many bytes. It grows geometrically, because a command with many arguments reveals its
     * size gradually.
     */
    private int grown(int needed) {
        int rest = end - start;
        return Math.max(needed, rest + (rest >> 1));
    }

    /** The memory that the partially received command will need, as far as it is known. Valid after {@link #next}. */
    public int neededBytes() {
        int needed = Math.max(end - start, decoder.neededFrom(start));
        if (needed <= RequestBudget.SHORT_BYTES_MAX) {
            return needed;
        }
        return needed <= array.length - start ? array.length : grown(needed);
    }

    /** Whether another complete command is available. If so, call {@link #consume} or {@link #rewind} next. */
    public boolean next() throws RespProtocolException {
        return decoder.decode(array, end);
    }

    /**
     * The command that {@link #next} found, valid until the following one. Empty for a blank line or an empty array.
     */
    public Args args() {
        return decoder.args();
    }

    /** The array that holds the command's arguments, unless it is an inline command. */
    byte[] argumentArray() {
        return array;
    }

    public void consume() {
        start = decoder.position();
        decoder.restart(start);
    }

    /** The probable keys of the commands after the one just consumed. Valid until the next command is consumed. */
    Iterator<Bytes> lookaheadKeys() {
        return new LookaheadKeys(array, start, end);
    }

    /** Rewinds, so that the command is decoded again. */
    public void rewind() {
        decoder.restart(start);
    }

    /** Discards the buffered input. The command that is being processed stays valid. */
    void skip() {
        start = end;
    }

    /**
     * Frees the array if it is empty, or shrinks it if it is large and holds only a few bytes. An array that was
     * allocated for the current command stays; an earlier command's has no budget any more.
     */
    public void trim() {
        if (start == end) {
            release();
        } else if (isLarge()
                && (start > 0 ? end - start <= SMALL_BYTES : neededBytes() <= RequestBudget.SHORT_BYTES_MAX)) {
            array = Arrays.copyOfRange(array, start, end);
            end -= start;
            start = 0;
            decoder.reset();
        }
    }

    /** Discards the buffered input and frees the array. */
    public void release() {
        array = EMPTY;
        start = 0;
        end = 0;
        decoder.reset();
    }

    /** The number of unprocessed bytes. May be called from any thread, so it is approximate. */
    int unprocessedBytes() {
        return Math.max(0, end - start);
    }

    /** Whether the array holds more than the start of a large command, which arrives before its budget is granted. */
    boolean isLarge() {
        return array.length > SMALL_BYTES;
    }

    /** The size of the array that holds the unprocessed input. */
    int capacity() {
        return array.length;
    }
}
