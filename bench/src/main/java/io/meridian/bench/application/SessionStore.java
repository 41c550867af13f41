// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.Payloads;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Rolling web sessions. An operation is a page view: it reads a session, and then renews or saves it. */
final class SessionStore implements ClosedLoop.Operations {
    private static final int SESSIONS = 100_000;
    private static final int VIEWS_PER_SAVE = 5;
    private static final String SECONDS = "86400";
    private static final String VALUE = Payloads.value(400);

    private final SplittableRandom random = new SplittableRandom();
    private String key = "";

    static Supplier<ClosedLoop.Operations> prepare(RespClient client) throws IOException {
        client.callAll(SESSIONS, i -> List.of("SET", "sess:" + i, VALUE, "EX", SECONDS));
        return SessionStore::new;
    }

    @Override
    public byte[] first() {
        key = "sess:" + random.nextInt(SESSIONS);
        return ReplyCounter.encode("GET", key);
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        if (reply.equals(":1\r\n") || reply.equals("+OK\r\n")) {
            return null;
        }
        if (!Framing.isBulkOf(VALUE, reply)) {
            throw new IOException("unexpected reply for " + key + ": " + reply);
        }
        return random.nextInt(VIEWS_PER_SAVE) == 0
                ? ReplyCounter.encode("SET", key, VALUE, "EX", SECONDS)
                : ReplyCounter.encode("EXPIRE", key, SECONDS);
    }
}
