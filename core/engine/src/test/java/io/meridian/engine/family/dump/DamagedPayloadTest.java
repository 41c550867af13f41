// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.Payloads;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any payload with a valid checksum yields a value or an error reply, never an exception or excessive allocation. */
@Tag("long")
class DamagedPayloadTest {
    private static final int ROUNDS = Integer.getInteger("damage.rounds", 400);
    private static final long ALLOCATED_MAX = 1 << 20;
    private static final String DOCUMENT =
            "{\"a\":[1,-2.5e3,[],{}],\"b\":{\"a\":null,\"\\u00e9\":\"x\\ny\"},\"c\":true}";
    private static final List<String> READS = List.of(
            "GET k",
            "LRANGE k 0 -1",
            "SMEMBERS k",
            "ZRANGE k 0 -1 WITHSCORES",
            "HGETALL k",
            "XRANGE k - +",
            "XREVRANGE k + -",
            "JSON.GET k",
            "XINFO STREAM k FULL",
            "XINFO STREAM k",
            "XINFO GROUPS k",
            "XINFO CONSUMERS k g",
            "XPENDING k g",
            "XPENDING k g IDLE 5 - + 10",
            "XAUTOCLAIM k g other 0 0",
            "XREADGROUP GROUP g other STREAMS k >",
            "XADD k 9-* f v",
            "XTRIM k MAXLEN 1",
            "OBJECT ENCODING k",
            "PTTL k");

    private final long seed = Long.getLong("damage.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final RedisCli redis = new RedisCli();

    @Test
    void corruptPayloadYieldsAValueOrAnError() {
        System.out.println("damage.seed " + seed);
        int taken = 0;
        int rejected = 0;
        Map<String, Bytes> payloads = new LinkedHashMap<>(Payloads.ALL);
        redis.run("JSON.SET k $ '" + DOCUMENT + "'").is(Reply.OK);
        payloads.put("document", dumped());
        for (Map.Entry<String, Bytes> payload : payloads.entrySet()) {
            for (int round = 0; round < ROUNDS; round++) {
                Bytes damaged = damaged(payload.getValue());
                String which = payload.getKey() + ", with -Ddamage.seed=" + seed;
                Reply[] reply = new Reply[1];
                long allocated = Allocated.during(() -> reply[0] = restore(damaged));
                assertThat(allocated).as(which).isLessThan(ALLOCATED_MAX);
                if (reply[0].equals(Reply.OK)) {
                    taken++;
                    checkAccepted(damaged, which);
                } else {
                    rejected++;
                    assertThat(reply[0]).as(which).isInstanceOf(Reply.Failure.class);
                    assertThat(redis.run("EXISTS k").number()).as(which).isZero();
                }
            }
        }
        assertThat(taken).isGreaterThan(ROUNDS);
        assertThat(rejected).isGreaterThan(ROUNDS);
    }

    private Reply restore(Bytes payload) {
        var _ = redis.run("DEL k");
        return redis.reply(List.of(Bytes.of("RESTORE"), Bytes.of("k"), Bytes.of("0"), payload));
    }

    /**
     * An accepted payload is an ordinary value: it survives a snapshot and another DUMP and RESTORE, and commands work
     * on it.
     */
    private void checkAccepted(Bytes payload, String which) {
        var view = GroupState.initialized(AllCommands.TABLE, 1, 1, FeatureLevels.KNOWN.highest())
                .keyspace(0, 0, new EntryContext(1, redis.nowMillis(), 1));
        Value value = RdbValues.read(
                new RdbReader(new ByteReader(Payload.open(payload).orElseThrow()), _ -> {}), view, 1);
        ByteWriter written = new ByteWriter(100);
        ValueTypes.write(written, value);
        ByteWriter again = new ByteWriter(100);
        ValueTypes.write(again, AllCommands.VALUES.read(new ByteReader(written.toBytes())));
        assertThat(again.toBytes()).as(which).isEqualTo(written.toBytes());

        if (redis.run("EXISTS k").number() == 1) {
            // Dump twice, because integers that precede a set's other members are reordered by the first round trip.
            assertThat(restore(dumped())).as(which).isEqualTo(Reply.OK);
            Bytes dumped = dumped();
            assertThat(restore(dumped)).as(which).isEqualTo(Reply.OK);
            redis.run("DUMP k").is(dumped);
        }
        READS.forEach(redis::run);
    }

    private Bytes dumped() {
        return ((Reply.Bulk) redis.run("DUMP k").reply()).bytes();
    }

    /** Changes, drops or duplicates some bytes, and fixes the checksum. */
    private Bytes damaged(Bytes payload) {
        Bytes content = Payload.open(payload).orElseThrow();
        List<Byte> bytes = new ArrayList<>();
        for (int i = 0; i < content.length(); i++) {
            bytes.add(content.at(i));
        }
        for (int changes = 1 + random.nextInt(3); changes > 0 && bytes.size() > 1; changes--) {
            int at = random.nextInt(bytes.size());
            switch (random.nextInt(7)) {
                case 0 -> bytes.set(at, (byte) random.nextInt(256));
                case 1 -> bytes.set(at, (byte) (bytes.get(at) ^ (1 << random.nextInt(8))));
                case 2 -> bytes.set(at, (byte) (bytes.get(at) + random.nextInt(3) - 1));
                case 3 -> bytes.remove(at);
                case 4 -> bytes.add(at, bytes.get(at));
                case 5 -> moveTimeFar(bytes, at);
                default -> bytes.set(at, (byte) (random.nextBoolean() ? 0x81 : 0xFF));
            }
        }
        ByteWriter out = new ByteWriter(bytes.size());
        bytes.forEach(out::u8);
        Payload.seal(out, 12);
        return Bytes.of(out.toArray());
    }

    /**
     * Corrupts the top byte of the first millisecond timestamp after an offset. In this century such a timestamp ends
     * in 1, 0, 0.
     */
    private void moveTimeFar(List<Byte> bytes, int from) {
        for (int at = from + 2; at < bytes.size(); at++) {
            if (bytes.get(at - 2) == 1 && bytes.get(at - 1) == 0 && bytes.get(at) == 0) {
                bytes.set(at, (byte) (random.nextBoolean() ? 0x7F : 0x80 + random.nextInt(128)));
                return;
            }
        }
    }
}
