// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Sends pub/sub messages or MONITOR output as events, in Upstash's format.
 *
 * <p>The elements of a RESP push are joined with commas: {@code data: message,chat,hello}. MONITOR lines are sent
 * unchanged. In the base64 format, which is Meridian's own, an event is a JSON array with a string for each element.
 */
record PushMessageFeed(Args command, boolean isBase64) implements EventFeed {
    private static final byte[] DATA = "data: ".getBytes(StandardCharsets.US_ASCII);
    /** The reply to MONITOR, quoted as Upstash quotes it. */
    private static final Reply MONITOR_REPLY = new Reply.Status("\"OK\"");

    @Override
    public void start(Reply reply, EventStream to) {
        to.push(reply.equals(Reply.OK) && !isBase64 ? MONITOR_REPLY : reply);
    }

    /**
     * Encodes {@code data: error,chat,ERR …}. Upstash's clients treat the first element as the event type and call
     * their error listeners. They would not notice that the stream has ended.
     */
    @Override
    public byte[] error(String reason) {
        Reply name = command.count() > 1 ? new Reply.Bulk(command.bytesAt(1)) : Reply.Bulk.of("monitor");
        List<Reply> items = List.of(Reply.Bulk.of("error"), name, Reply.Bulk.of(reason));
        return isBase64 ? base64Event(ERROR, items) : event(ERROR, items);
    }

    static byte[] event(Reply message) {
        return event("", itemsOf(message));
    }

    static byte[] base64Event(Reply message) {
        return base64Event("", itemsOf(message));
    }

    private static List<Reply> itemsOf(Reply message) {
        return message instanceof Reply.Push push ? push.items() : List.of(message);
    }

    private static byte[] base64Event(String type, List<Reply> items) {
        return items.stream()
                .map(item -> Base64.getEncoder().encodeToString(text(item).toArray()))
                .collect(Collectors.joining("\",\"", type + "data: [\"", "\"]\n\n"))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Encodes an event. The format requires "data: " at the start of each line. Of a multi-line message, clients see at
     * least the first line.
     */
    private static byte[] event(String type, List<Reply> items) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(type.getBytes(StandardCharsets.US_ASCII));
        out.writeBytes(DATA);
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) {
                out.write(',');
            }
            Bytes text = text(items.get(i));
            for (int at = 0; at < text.length(); at++) {
                boolean isPair = text.at(at) == '\r' && at + 1 < text.length() && text.at(at + 1) == '\n';
                if (isPair) {
                    at++;
                }
                // In server-sent events, both CR and LF end a line.
                if (text.at(at) == '\n' || text.at(at) == '\r') {
                    out.write('\n');
                    out.writeBytes(DATA);
                } else {
                    out.write(text.at(at));
                }
            }
        }
        out.write('\n');
        out.write('\n');
        return out.toByteArray();
    }

    private static Bytes text(Reply item) {
        if (item instanceof Reply.Bulk bulk) {
            return bulk.bytes();
        }
        if (item instanceof Reply.Int number) {
            return Bytes.of(Long.toString(number.value()));
        }
        return item instanceof Reply.Status status ? Bytes.of(status.text()) : Bytes.EMPTY;
    }
}
