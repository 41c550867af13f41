// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.application;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sliding window of {@code @upstash/ratelimit}, with a limit that no user reaches. An operation is one check. */
final class SlidingWindow implements ClosedLoop.Operations {
    private static final int USERS = 10_000;
    private static final int LIMIT = 1_000_000;
    private static final long WINDOW_MILLIS = 60_000;

    /** Upstash's own flag, which Redis and Valkey reject. */
    private static final String KEY_LOCKING = " flags=allow-key-locking";

    private static final String SYNC_TOKEN = "upstash-sync-token: ";

    private final SplittableRandom random = new SplittableRandom();
    private final String digest;
    private final Framing framing;
    private final String token;
    private String syncToken = "";

    private SlidingWindow(String digest, Framing framing, String token) {
        this.digest = digest;
        this.framing = framing;
        this.token = token;
    }

    static Supplier<ClosedLoop.Operations> prepare(RespClient client, Target target, Framing framing)
            throws IOException {
        String script = Recording.of("ratelimit", target).getFirst().get(1);
        boolean isMeridian = !client.call("INFO", "meridian").orElse("").isBlank();
        String digest = client.call("SCRIPT", "LOAD", isMeridian ? script : script.replace(KEY_LOCKING, ""))
                .orElseThrow();
        return () -> new SlidingWindow(digest, framing, target.token());
    }

    @Override
    public byte[] first() {
        long now = System.currentTimeMillis();
        String prefix = "@upstash/ratelimit:user-" + random.nextInt(USERS) + ":";
        String current = prefix + now / WINDOW_MILLIS;
        String previous = prefix + (now / WINDOW_MILLIS - 1);
        if (framing == Framing.RESP) {
            return ReplyCounter.encode(
                    "evalsha", digest, "2", current, previous, "" + LIMIT, "" + now, "" + WINDOW_MILLIS, "1");
        }
        // The SDK sends even a single command as a pipeline.
        String body = "[[\"evalsha\",\"" + digest + "\",2,\"" + current + "\",\"" + previous + "\"," + LIMIT + "," + now
                + "," + WINDOW_MILLIS + ",1]]";
        return ("POST /pipeline HTTP/1.1\r\nhost: " + Target.HOST + "\r\nauthorization: Bearer " + token
                        + "\r\nContent-Type: application/json\r\nUpstash-Encoding: base64\r\n" + SYNC_TOKEN + syncToken
                        + "\r\ncontent-length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        // A counted check leaves a little less than the limit, and a denied one -1.
        if (!reply.contains(framing == Framing.RESP ? "*2\r\n:9" : "\"result\":[9")) {
            throw new IOException("a check was not counted: " + reply);
        }
        if (framing == Framing.HTTP) {
            int header = reply.indexOf(SYNC_TOKEN);
            if (header < 0) {
                throw new IOException("a response has no sync token: " + reply);
            }
            syncToken = reply.substring(header + SYNC_TOKEN.length(), reply.indexOf('\r', header));
        }
        return null;
    }
}
