// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.Zipf;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cache that holds a quarter of its Zipf-distributed keys. An operation is a lookup, and a write on a miss. */
final class LookAsideCache implements ClosedLoop.Operations {
    private static final int KEYS = 200_000;

    /** By a key's number, cyclically: the mean is 1.2 kB. */
    private static final List<String> VALUES = IntStream.of(50, 100, 100, 200, 200, 400, 400, 1_000, 2_000, 8_000)
            .mapToObj(Payloads::value)
            .toList();

    private static final List<String> SECONDS = List.of("60", "600", "3600");

    private final SplittableRandom random = new SplittableRandom();
    private final Zipf keys;
    private int key;
    private long hits;
    private long misses;

    private LookAsideCache(Zipf keys) {
        this.keys = keys;
    }

    static Supplier<ClosedLoop.Operations> prepare(RespClient client) throws IOException {
        // The most frequent keys are written last.
        client.callAll(KEYS / 3, i -> List.of(write(KEYS / 3 - 1 - (int) i)));
        if (client.info("stats", "evicted_keys").equals("0")) {
            throw new IOException("the cache evicts no keys");
        }
        Zipf keys = new Zipf(KEYS);
        return () -> new LookAsideCache(keys);
    }

    private static String[] write(int key) {
        return new String[] {
            "SET", "page:" + key, VALUES.get(key % VALUES.size()), "EX", SECONDS.get(key % SECONDS.size())
        };
    }

    @Override
    public byte[] first() {
        key = keys.draw(random);
        return ReplyCounter.encode("GET", "page:" + key);
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        if (reply.startsWith("$-1")) {
            misses++;
            return ReplyCounter.encode(write(key));
        }
        if (Framing.isBulkOf(VALUES.get(key % VALUES.size()), reply)) {
            hits++;
        } else if (!reply.equals("+OK\r\n")) {
            throw new IOException("unexpected reply for page " + key + ": " + reply);
        }
        return null;
    }

    /** Systems count memory differently, and each miss costs a write. */
    @Override
    public Optional<String> remark() {
        return Optional.of(100 * hits / Math.max(1, hits + misses) + " % hits");
    }
}
