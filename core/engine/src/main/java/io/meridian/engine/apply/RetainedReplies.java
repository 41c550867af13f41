// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.engine.report.ScriptReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes a batch's replies for the {@link DedupTable} by database, so that one database's large replies never displace
 * another's. Used from feature level 3; one instance encodes batch after batch.
 *
 * <pre>
 * replies = 255 run*                                       no plain reply starts with 255
 * run     = database:varint count:i32 length:i32 reply*    length 0 means that the replies were dropped
 * </pre>
 */
final class RetainedReplies {
    private static final int MARK = 255;

    /** The limit for all databases of a batch together. */
    private static final int BYTES_MAX = DedupTable.ORIGIN_BYTES_MAX.standard() / 2;

    // The approximate overhead of an encoded reply.
    private static final int REPLY_BYTES = 8;
    private static final int NO_RUN = -1;

    private final ByteWriter out = new ByteWriter(256);
    // The bytes that remain for each database of an earlier run.
    private final TreeMap<Integer, Integer> remainders = new TreeMap<>();

    private int level;

    // The open run: its database, the offset of its replies, their number, and the bytes that remain for it.
    private int database = NO_RUN;
    private int start;
    private int count;
    private int remaining;

    private record Run(int database, int count, Bytes replies) {}

    RetainedReplies begin(int level) {
        this.level = level;
        out.clear();
        out.u8(MARK);
        remainders.clear();
        database = NO_RUN;
        return this;
    }

    /** Adds the reply to the batch's next write. */
    void add(int ofDatabase, Reply given) {
        if (ofDatabase != database) {
            if (database != NO_RUN) {
                endRun();
                remainders.put(database, remaining);
            }
            database = ofDatabase;
            count = 0;
            int free = BYTES_MAX - out.length();
            // From level 5 a database gets half of what is free, so that the jobs that it pops survive a failover.
            int share = Math.max(DedupTable.BATCH_BYTES_MAX, level >= FeatureLevels.LEVEL_5 ? free / 2 : 0);
            remaining = Math.min(remainders.isEmpty() ? share : remainders.getOrDefault(database, share), free);
            out.varint(database);
            out.i64(0);
            start = out.length();
        }
        count++;
        if (remaining >= 0) {
            Reply reply = ScriptReport.removedFrom(given);
            remaining = ReplyBudget.remainingAfter(reply, remaining, REPLY_BYTES);
            if (remaining >= 0) {
                ReplyCodec.write(out, reply);
            } else {
                out.truncate(start);
            }
        }
    }

    private void endRun() {
        out.i32At(start - 2 * Integer.BYTES, count);
        out.i32At(start - Integer.BYTES, out.length() - start);
    }

    byte[] finish() {
        if (database != NO_RUN) {
            endRun();
        }
        return out.toArray();
    }

    /** Whether stored replies have this encoding, rather than that of the lower feature levels. */
    static boolean isByDatabase(byte[] stored) {
        return stored.length > 0 && stored[0] == (byte) MARK;
    }

    /** The stored replies one after another, with an error in place of each dropped one. */
    static byte[] plain(byte[] stored) {
        if (!isByDatabase(stored)) {
            return stored;
        }
        ByteWriter plain = new ByteWriter(stored.length);
        for (Run run : runsOf(stored)) {
            plain.raw(run.replies.array(), run.replies.offset(), run.replies.length());
            for (int i = 0; run.replies.isEmpty() && i < run.count; i++) {
                ReplyCodec.write(plain, Errors.REPLY_NOT_KEPT);
            }
        }
        return plain.toArray();
    }

    /** Adds the bytes of each database's stored replies to the map. */
    static void count(byte[] stored, Map<Integer, Long> byDatabase) {
        for (Run run : runsOf(stored)) {
            if (!run.replies.isEmpty()) {
                byDatabase.merge(run.database, (long) run.replies.length(), Long::sum);
            }
        }
    }

    /** The stored replies without those of one database. */
    static byte[] without(byte[] stored, int dropped) {
        List<Run> runs = runsOf(stored);
        if (runs.stream().noneMatch(run -> run.database == dropped && !run.replies.isEmpty())) {
            return stored;
        }
        ByteWriter rest = new ByteWriter(256);
        rest.u8(MARK);
        for (Run run : runs) {
            Bytes kept = run.database == dropped ? Bytes.EMPTY : run.replies;
            rest.varint(run.database);
            rest.i32(run.count);
            rest.i32(kept.length());
            rest.raw(kept.array(), kept.offset(), kept.length());
        }
        return rest.toArray();
    }

    private static List<Run> runsOf(byte[] stored) {
        List<Run> runs = new ArrayList<>(1);
        if (isByDatabase(stored)) {
            ByteReader in = new ByteReader(Bytes.of(stored, 1, stored.length - 1));
            while (in.remaining() > 0) {
                int id = (int) in.varint();
                int replies = in.i32();
                int length = in.count(in.i32());
                runs.add(new Run(id, replies, Bytes.of(stored, in.take(length), length)));
            }
        }
        return runs;
    }
}
