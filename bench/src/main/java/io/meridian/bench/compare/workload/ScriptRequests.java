// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The requests for the script benchmarks: typical rate limiters. */
final class ScriptRequests {
    /** Counts a user's requests in a time window and returns how many remain. */
    private static final String RATE_LIMIT = """
        local used = redis.call('INCR', KEYS[1])
        if used == 1 then
          redis.call('PEXPIRE', KEYS[1], ARGV[2])
        end
        return tonumber(ARGV[1]) - used\
        """;

    /** Counts a user's requests likewise, and also returns the time until the window ends. */
    private static final String FIXED_WINDOW = """
        local used = redis.call('INCR', KEYS[1])
        if used == 1 then
          redis.call('PEXPIRE', KEYS[1], ARGV[1])
        end
        return {used, redis.call('PTTL', KEYS[1])}\
        """;

    private ScriptRequests() {}

    static Request fixedWindow() {
        return Request.write("EVALSHA", digest(FIXED_WINDOW), "1", "window:" + Request.ANY, "60000")
                .withFixture((client, _) -> client.call("SCRIPT", "LOAD", FIXED_WINDOW));
    }

    static Request rateLimit() {
        return Request.write("EVALSHA", digest(RATE_LIMIT), "1", "limit:" + Request.ANY, "1000000", "60000")
                .pipelined()
                .withFixture((client, _) -> client.call("SCRIPT", "LOAD", RATE_LIMIT));
    }

    private static String digest(String script) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(script.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform supports SHA-1", impossible);
        }
    }
}
