// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.router.edge.protocol.Fill;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the RESP3 types in the messages that the edge reads itself, from input that is split anywhere. A map becomes
 * a flat array. Strings that exceed a message's limit are skipped instead of buffered. Not thread-safe.
 */
public final class MessageDecoder {
    /** The limit for the strings of one message: a fill's reply, and what describes it. */
    static final int MESSAGE_BYTES_MAX = Fill.REPLY_BYTES_MAX + 16_384;

    /** Stands in for a skipped string. */
    public static final Reply SKIPPED = new Reply.Status("skipped");

    private static final int ITEMS_MAX = 16_384;
    private static final int DEPTH_MAX = 4;
    /** A longer error is truncated. */
    private static final int LINE_CHARS_MAX = 256;

    private static final int LINE_END_BYTES = 2;

    private record OpenArray(boolean isPush, long count, List<Reply> items) {}

    private final Consumer<Reply> messages;
    private final StringBuilder line = new StringBuilder();
    private final Deque<OpenArray> open = new ArrayDeque<>(DEPTH_MAX);
    private int messageBytes;
    private int messageItems;
    /** What is missing of the current string, including its line end; 0 between strings. */
    private long missingBytes;
    /** The current string; null if it is skipped. */
    private byte @Nullable [] string;

    public MessageDecoder(Consumer<Reply> messages) {
        this.messages = messages;
    }

    /** Consumes all of the input; throws CorruptBytesException if it is malformed. */
    public void decode(ByteBuf in) {
        while (in.isReadable()) {
            if (missingBytes > 0) {
                readString(in);
                continue;
            }
            char next = (char) in.readUnsignedByte();
            if (next == '\n') {
                endLine();
                line.setLength(0);
            } else if (next != '\r' && line.length() < LINE_CHARS_MAX) {
                line.append(next);
            }
        }
    }

    private void readString(ByteBuf in) {
        int available = (int) Math.min(missingBytes, in.readableBytes());
        long missingContent = missingBytes - LINE_END_BYTES;
        if (string != null && missingContent > 0) {
            int at = string.length - (int) missingContent;
            in.getBytes(in.readerIndex(), string, at, (int) Math.min(missingContent, available));
        }
        in.skipBytes(available);
        missingBytes -= available;
        if (missingBytes == 0) {
            Reply item = string == null ? SKIPPED : new Reply.Bulk(Bytes.of(string));
            string = null;
            add(item);
        }
    }

    private void endLine() {
        switch (line.isEmpty() ? ' ' : line.charAt(0)) {
            case '+' -> add(new Reply.Status(line.substring(1)));
            case '-' -> add(new Reply.Failure(line.substring(1)));
            case ':' -> add(Reply.Int.of(number()));
            case '_' -> add(Reply.NIL);
            case '$' -> beginString(number());
            case '*' -> beginArray(false, number());
            case '%' -> beginArray(false, 2 * number());
            case '>' -> beginArray(true, number());
            default -> throw new CorruptBytesException("an origin's message has an unexpected type");
        }
    }

    private long number() {
        try {
            return Long.parseLong(line, 1, line.length(), 10);
        } catch (NumberFormatException _) {
            throw new CorruptBytesException("an origin's message has an invalid number");
        }
    }

    private void beginString(long length) {
        if (length < 0 || length > Integer.MAX_VALUE) {
            throw new CorruptBytesException("an origin's message has a string of " + length + " bytes");
        }
        missingBytes = length + LINE_END_BYTES;
        if (messageBytes + length <= MESSAGE_BYTES_MAX) {
            messageBytes += (int) length;
            string = new byte[(int) length];
        }
    }

    private void beginArray(boolean isPush, long count) {
        if (count < 0 || open.size() == DEPTH_MAX) {
            throw new CorruptBytesException("an origin's message has an invalid array");
        }
        if (count == 0) {
            add(isPush ? new Reply.Push(List.of()) : Reply.EMPTY_ARRAY);
        } else {
            open.push(new OpenArray(isPush, count, new ArrayList<>()));
        }
    }

    private void add(Reply item) {
        if (++messageItems > ITEMS_MAX) {
            throw new CorruptBytesException("an origin's message has more than " + ITEMS_MAX + " items");
        }
        Reply complete = item;
        while (!open.isEmpty()) {
            OpenArray array = open.element();
            array.items().add(complete);
            if (array.items().size() < array.count()) {
                return;
            }
            open.pop();
            complete = array.isPush() ? new Reply.Push(array.items()) : new Reply.Array(array.items());
        }
        messageBytes = 0;
        messageItems = 0;
        messages.accept(complete);
    }
}
