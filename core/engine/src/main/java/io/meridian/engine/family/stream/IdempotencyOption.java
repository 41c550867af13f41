// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.SipHash;
import io.meridian.engine.option.ArgReader;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * XADD's idempotency option, which makes it safe to resend an entry: {@code IDMP producer id} or {@code IDMPAUTO
 * producer}.
 *
 * @param idempotentId the idempotent ID; null if it is derived from the entry's content
 */
record IdempotencyOption(Bytes producer, @Nullable Bytes idempotentId) {
    private static final SipHash ONE = SipHash.seeded(1);
    private static final SipHash OTHER = SipHash.seeded(2);

    /**
     * Consumes one of these options if it comes next; otherwise returns null.
     *
     * @param isGiven whether one was already given
     */
    static @Nullable IdempotencyOption take(ArgReader reader, boolean isGiven) {
        boolean isAuto = reader.take("IDMPAUTO", 1);
        if (!isAuto && !reader.take("IDMP", 2)) {
            return null;
        }
        if (isGiven) {
            throw new CommandException("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
        }
        String option = isAuto ? "IDMPAUTO" : "IDMP";
        Bytes producer = checked(reader.next(), option, "producer");
        return new IdempotencyOption(producer, isAuto ? null : checked(reader.next(), option, "idempotent"));
    }

    private static Bytes checked(Bytes id, String option, String what) {
        if (id.isEmpty()) {
            throw new CommandException("ERR syntax error, " + option + " requires a non-empty " + what + " ID");
        }
        return id;
    }

    /** The ID under which this entry was already added, if any. Counts the duplicate. */
    Optional<StreamId> find(StreamValue stream, List<Bytes> pairs, long nowMillis) {
        Optional<StreamId> known =
                stream.producers().flatMap(producers -> producers.find(producer, idOf(pairs), nowMillis));
        known.ifPresent(_ -> stream.producers().orElseThrow().countDuplicate());
        return known;
    }

    /** Tracks an entry that was added. */
    void track(StreamValue stream, List<Bytes> pairs, StreamId id, long nowMillis) {
        Producers producers = stream.producers().orElseGet(Producers::new);
        producers.add(producer, idOf(pairs), id, nowMillis);
        stream.setProducers(producers);
    }

    /** The entry's idempotent ID: the given one, or a hash of its fields and values that ignores their order. */
    Bytes idOf(List<Bytes> pairs) {
        if (idempotentId != null) {
            return idempotentId;
        }
        ByteWriter id = new ByteWriter(2 * Long.BYTES);
        id.i64(sum(ONE, pairs));
        id.i64(sum(OTHER, pairs));
        return id.toBytes();
    }

    private static long sum(SipHash hash, List<Bytes> pairs) {
        long sum = 0;
        ByteWriter pair = new ByteWriter(2 * Long.BYTES);
        for (int i = 0; i < pairs.size(); i += 2) {
            pair.clear();
            pair.i64(hash.hash(pairs.get(i)));
            pair.i64(hash.hash(pairs.get(i + 1)));
            sum += hash.hash(pair.toBytes());
        }
        return sum;
    }
}
