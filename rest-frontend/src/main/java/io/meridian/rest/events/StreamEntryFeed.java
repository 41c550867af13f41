// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.rest.message.JsonReplies;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.parse.RequestParser;
import io.meridian.router.RouterSession;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Sends the entries of a Redis stream as events, with the entry id as the event id. A client that reconnects, to any
 * node, sends its last id in Last-Event-ID and resumes after it.
 *
 * <p>Entries are read with XREAD BLOCK from this node's replica, and only after the client has received the previous
 * ones. So a slow client lags but misses nothing. Each client gets its own copy of an entry, so while the event loop's
 * buffer budget is exhausted, a large entry is dropped and read again later.
 */
final class StreamEntryFeed implements EventFeed {
    /** The size of one XREAD. The entry that reaches this size is the last one of the read. */
    private static final Bytes READ_BYTES = Bytes.of("16384");

    private static final byte[] FROM = "from".getBytes(StandardCharsets.US_ASCII);
    private static final Pattern ID = Pattern.compile("[0-9]+(-[0-9]+)?");
    /** As in XREAD, "$" stands for new entries only, and "+" for the last entry. */
    private static final String NEW = "$";

    private static final Bytes LAST = Bytes.of("+");
    private static final Bytes START = Bytes.of("0-0");

    private final FeedContext connection;
    private final RouterSession session;
    private final Bytes key;
    private final boolean isBase64;
    private final boolean isFromNow;
    // The client's position: the id of the last entry sent, or the id to start after.
    private Bytes lastId;
    private boolean isReading;
    // Whether the last read was forwarded to another node and exceeded its reply limit, so that the next one reads a
    // single entry.
    private boolean isOneAtATime;

    private StreamEntryFeed(FeedContext connection, RouterSession session, Bytes key, String from, boolean isBase64) {
        this.connection = connection;
        this.session = session;
        this.key = key;
        this.isBase64 = isBase64;
        this.isFromNow = from.equals(NEW);
        this.lastId = isFromNow ? LAST : Bytes.of(from);
    }

    /** Starts after the client's Last-Event-ID, otherwise after the "from" parameter, otherwise with new entries. */
    static StreamEntryFeed of(
            Bytes key, RestRequest request, boolean isBase64, FeedContext connection, RouterSession session)
            throws RestException {
        String from = request.headers().get("last-event-id", "");
        if (from.isEmpty()) {
            from = RequestParser.parameter(request.query(), FROM)
                    .map(value -> new String(value, StandardCharsets.ISO_8859_1))
                    .orElse(NEW);
        }
        if (!from.equals(NEW) && !ID.matcher(from).matches()) {
            throw RestException.badRequest(RestErrors.INVALID_ENTRY_ID);
        }
        return new StreamEntryFeed(connection, session, key, from, isBase64);
    }

    /**
     * A non-blocking read. The response head must not wait for an entry, and its status shows whether the key is
     * readable.
     */
    @Override
    public Args command() {
        return read();
    }

    private Args read(String... options) {
        List<Bytes> args = new ArrayList<>();
        args.add(Bytes.of("XREAD"));
        for (String option : options) {
            args.add(Bytes.of(option));
        }
        args.addAll(List.of(Bytes.of("MAXSIZE"), READ_BYTES, Bytes.of("STREAMS"), key, lastId));
        return Args.of(args);
    }

    @Override
    public void start(Reply reply, EventStream to) {
        List<Reply> entries = entries(reply);
        if (isFromNow) {
            lastId = entries.isEmpty() ? START : id(entries.getLast());
            entries = List.of();
        }
        send(fitting(entries, to), to);
    }

    @Override
    public void resume(EventStream to) {
        if (!isReading) {
            isReading = true;
            // Defer the read, so that other clients are served while this one catches up with a long stream.
            to.defer(() -> connection.orFail(() -> readNext(to)));
        }
    }

    private void readNext(EventStream to) {
        Args line = isOneAtATime ? read("COUNT", "1", "BLOCK", "0") : read("BLOCK", "0");
        if (!session.execute(line, reply -> connection.orFail(() -> onReply(reply, to)))) {
            isReading = false;
        }
    }

    private void onReply(Reply reply, EventStream to) {
        // Otherwise one failed round would send all of the stream's reads to the leader.
        session.inputArrived();
        isReading = false;
        if (reply instanceof Reply.Failure failure && failure.kind() == FailureKind.REPLY_TOO_LARGE && !isOneAtATime) {
            isOneAtATime = true;
            resume(to);
        } else if (reply instanceof Reply.Failure failure) {
            to.end(failure.line());
        } else {
            isOneAtATime = false;
            List<Reply> read = entries(reply);
            List<Reply> entries = fitting(read, to);
            if (entries.isEmpty() && !read.isEmpty()) {
                to.awaitBudget();
            } else {
                send(entries, to);
            }
        }
    }

    /** The longest prefix of the entries that fits into the budget. */
    private static List<Reply> fitting(List<Reply> entries, EventStream to) {
        long budget = to.budgetBytes();
        for (int i = 0; i < entries.size(); i++) {
            budget -= ReplySize.onWire(entries.get(i), budget);
            if (budget < 0) {
                return entries.subList(0, i);
            }
        }
        return entries;
    }

    private static List<Reply> entries(Reply reply) {
        return reply instanceof Reply.Streams streams && streams.items().get(1) instanceof Reply.Array entries
                ? entries.items()
                : List.of();
    }

    private static Bytes id(Reply entry) {
        return ((Reply.Bulk) ((Reply.Array) entry).items().getFirst()).bytes();
    }

    /**
     * Sends entries. If there are none, sends only the current id, so that the client can resume even if it reconnects
     * before the first entry.
     */
    private void send(List<Reply> entries, EventStream to) {
        ByteArrayOutputStream events = new ByteArrayOutputStream();
        for (Reply entry : entries) {
            lastId = id(entry);
            write("id: " + lastId + "\n", events);
            write(((Reply.Array) entry).items().getLast(), events);
        }
        if (entries.isEmpty()) {
            write("id: " + lastId + "\n\n", events);
        }
        to.send(events.toByteArray());
    }

    /** Writes the data of an entry's event, or an error if the entry exceeds the reply size limit. */
    private void write(Reply fieldsAndValues, ByteArrayOutputStream events) {
        int limit = connection.limits().replyBytesMax();
        Reply bounded = RestErrors.toUpstash(ReplySize.bounded(fieldsAndValues, limit, false));
        if (bounded instanceof Reply.Failure tooLong) {
            events.writeBytes(error(tooLong.line()));
        } else {
            write("data: ", events);
            events.writeBytes(connection.json().bare(bounded, isBase64));
            write("\n\n", events);
        }
    }

    private static void write(String ascii, ByteArrayOutputStream events) {
        events.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public byte[] error(String reason) {
        ByteArrayOutputStream event = new ByteArrayOutputStream();
        write(ERROR + "data: ", event);
        event.writeBytes(JsonReplies.error(reason));
        write("\n\n", event);
        return event.toByteArray();
    }
}
