// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Golden;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * Commands on large values give the replies, work units, memory accounts and snapshots of release 0.3.0, which kept
 * every value in flat arrays and changed it in place. Its logs must replay as they did.
 */
class LargeValueGoldenTest {
    // Enough for tables to be split.
    private static final int ELEMENTS = 140_000;
    private static final int PER_COMMAND = 1000;
    private static final long LITTLE_MEMORY = 1 << 20;
    private static final SipHash HASH = SipHash.seeded(1);

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 2);
    private final StringBuilder transcript = new StringBuilder();
    private int sequence;

    @Test
    void sets() {
        fill("SADD a", ELEMENTS, i -> "m" + i);
        fill("SADD b", 20_000, i -> i % 2 == 0 ? "m" + i * 9 : "" + i);
        run("SADD ints 3 1 2", "SADD one m7", "SADD long " + "x".repeat(200));
        run("SUNIONSTORE c ints one long b a", "SINTERSTORE d a b", "SDIFFSTORE e c b", "COPY a f");
        SnapshotCursor earlier = state.beginSnapshot();
        run("SPOP a 11000", "SADD a new m1", "SPOP a 70000", "SPOP a 58900", "OBJECT ENCODING a", "SPOP d 20000");
        run("SREM f m1 m139999", "SADD f new", "SISMEMBER f m2", "SSCAN f 0 COUNT 9000", "SRANDMEMBER f 5000");
        runWithLittleMemory("SPOP e 12000", "SUNIONSTORE g c");
        record(earlier);
        run("SMEMBERS e");
        finish("large-sets.txt");
    }

    @Test
    void sortedSets() {
        fill("ZADD a", ELEMENTS, i -> (i * 31 % 1000 - 500) + " m" + i);
        fill("SADD b", 20_000, i -> "m" + i * 9);
        run("ZADD one -0 m5", "ZADD long 1 " + "x".repeat(200));
        run("ZUNIONSTORE c 4 a b one long", "ZUNIONSTORE d 2 b one WEIGHTS -0 0 AGGREGATE MAX", "ZINTERSTORE e 2 a b");
        run("ZDIFFSTORE f 2 a b", "ZRANGESTORE g a 5 -100000 REV", "ZRANGESTORE h a 0 0 BYSCORE", "COPY a i");
        run("ZUNIONSTORE j 1 one", "ZUNIONSTORE k 1 long", "ZUNION 2 e b WITHSCORES");
        SnapshotCursor earlier = state.beginSnapshot();
        run("ZPOPMIN a 11000", "ZMPOP 1 a MAX COUNT 11000", "ZADD a 7 m1 8 new", "ZREMRANGEBYSCORE a -300 300");
        run("ZREMRANGEBYRANK f 0 -1", "ZREMRANGEBYLEX d [m1 [m5", "ZPOPMAX e 20000", "ZINCRBY i 1 m9", "ZRANK i m9");
        runWithLittleMemory("ZPOPMIN i 12000", "ZUNIONSTORE l 1 g", "ZRANGESTORE l c 0 -1");
        record(earlier);
        run("ZSCAN c 0 COUNT 9000", "ZRANGE a 0 -1 WITHSCORES");
        finish("large-sorted-sets.txt");
    }

    @Test
    void hashesAndLists() {
        fill("HSET a", ELEMENTS, i -> "m" + i + " " + i);
        fill("RPUSH b", 40_000, i -> "m" + i % 700);
        run("HEXPIRE a 1000 FIELDS 2 m1 m2", "COPY a c");
        SnapshotCursor earlier = state.beginSnapshot();
        run("HSET a m1 other new 1", "HDEL a m2 m3", "HDEL c m4", "HTTL c FIELDS 2 m1 m5", "HGETALL c");
        run("LREM b -20 m5", "LINSERT b AFTER m699 new", "LPOP b 11000", "RPOP b 11000", "LPUSH b x", "RPUSH b y");
        run("LRANGE b 0 -1", "LMPOP 1 b RIGHT COUNT 2000", "RPOP b 50000");
        record(earlier);
        finish("large-hashes-and-lists.txt");
    }

    private void fill(String command, int elements, IntFunction<String> element) {
        for (int i = 0; i < elements; i += PER_COMMAND) {
            StringBuilder line = new StringBuilder(command);
            for (int at = i; at < i + PER_COMMAND; at++) {
                line.append(' ').append(element.apply(at));
            }
            apply(state, entries.entry(++sequence, entries.batch(line.toString())));
        }
    }

    private void run(String... lines) {
        runWithBudget(Long.MAX_VALUE, lines);
    }

    private void runWithLittleMemory(String... lines) {
        runWithBudget(LITTLE_MEMORY, lines);
    }

    private void runWithBudget(long bytes, String... lines) {
        for (String line : lines) {
            var batch = entries.batch(line);
            ByteWriter replies = new ByteWriter(256);
            for (Reply reply : apply(state, entries.withBudget(bytes, ++sequence, batch), null, batch)) {
                ReplyCodec.write(replies, reply);
            }
            transcript.append("%.50s: reply %s, work units %d, memory %d\n"
                    .formatted(line, summary(replies.toBytes()), state.keys().workUnits(), state.memoryBytes()));
        }
    }

    private void record(SnapshotCursor snapshot) {
        ByteWriter file = new ByteWriter(1 << 20);
        for (boolean hasMore = true; hasMore; ) {
            hasMore = snapshot.take(Integer.MAX_VALUE);
            snapshot.write(block -> file.raw(block.array(), block.offset(), block.length()));
        }
        snapshot.close();
        transcript.append("snapshot ").append(summary(file.toBytes())).append('\n');
    }

    private void finish(String file) {
        record(state.beginSnapshot());
        Golden.assertSameText(file, transcript + "digest " + state.digest() + "\n");
    }

    private static String summary(Bytes bytes) {
        return "%016x of %d bytes".formatted(HASH.hash(bytes), bytes.length());
    }
}
