// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.report;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Denial;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The commands that a script called, for MONITOR, client tracking, ACL LOG and statistics. {@link CallRecorder}
 * encodes it directly, because only the client's node needs this object.
 *
 * <p>The script may run on another node than its client's, so the report travels with the reply and the client's node
 * strips it. It is never stored. Both travel as a {@link Reply.Push} of a null array, the reply and the encoded report;
 * a script cannot return a push itself.
 *
 * @param keys the keys that read commands named, if requested
 * @param hasAllKeys false if there were too many keys to report
 * @param lines the first commands that ran, if requested
 * @param omittedLines how many more commands ran
 * @param denials the first commands that ACL rules denied
 * @param isUncached whether the script was read-only and is not in the database's script cache
 */
public record ScriptReport(
        List<Count> counts,
        List<Key> keys,
        boolean hasAllKeys,
        List<Line> lines,
        long omittedLines,
        List<Denial> denials,
        boolean isUncached) {
    static final int ALL_KEYS = 1;
    static final int UNCACHED = 2;

    /**
     * The call counts of one command.
     *
     * @param failed how many of the calls returned an error
     * @param rejected how many further calls were rejected before running
     */
    public record Count(String command, long calls, long failed, long rejected) {}

    /** A key of a numbered database. */
    public record Key(int number, Bytes key) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return number != other.number ? Integer.compare(number, other.number) : key.compareTo(other.key);
        }
    }

    /** A command line, and the numbered database that it ran on. */
    public record Line(int number, Args args) {}

    /** The report in a script's reply; empty if the script did not run, or the reply is for a retry. */
    public static Optional<ScriptReport> in(Reply reply) {
        if (!isIn(reply)) {
            return Optional.empty();
        }
        ByteReader in =
                new ByteReader(((Reply.Bulk) ((Reply.Push) reply).items().getLast()).bytes());
        int flags = in.u8();
        return Optional.of(new ScriptReport(
                read(in, _ -> new Count(in.bytes().toString(), in.varint(), in.varint(), in.varint())),
                read(in, _ -> new Key(in.u8(), in.bytes())),
                (flags & ALL_KEYS) != 0,
                read(in, _ -> new Line(in.u8(), Args.of(read(in, ByteReader::bytes)))),
                in.varint(),
                read(
                        in,
                        _ -> new Denial(
                                Denial.Reason.valueOf(in.bytes().toString()),
                                in.bytes().toString(),
                                in.bytes())),
                (flags & UNCACHED) != 0));
    }

    /** Strips all reports from the reply of a command or transaction. */
    public static Reply removedFrom(Reply reply) {
        if (reply instanceof Reply.Array transaction) {
            for (Reply item : transaction.items()) {
                if (isIn(item)) {
                    return new Reply.Array(transaction.items().stream()
                            .map(ScriptReport::ownReply)
                            .toList());
                }
            }
        }
        return ownReply(reply);
    }

    private static Reply ownReply(Reply reply) {
        return isIn(reply) ? ((Reply.Push) reply).items().get(1) : reply;
    }

    private static boolean isIn(Reply reply) {
        return reply instanceof Reply.Push push
                && push.items().size() == 3
                && push.items().getFirst() instanceof Reply.NilArray;
    }

    private static <T> List<T> read(ByteReader in, Function<ByteReader, T> reader) {
        int count = in.count();
        if (count == 0) {
            return List.of();
        }
        List<T> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(reader.apply(in));
        }
        return items;
    }
}
