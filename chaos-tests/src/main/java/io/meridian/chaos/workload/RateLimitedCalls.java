// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import java.util.List;
import java.util.Random;

/** Calls fixed-window and sliding-window rate limiters that, like Upstash's library, keep a counter per window. */
final class RateLimitedCalls implements Activity {
    private static final String FIXED = """
        local used = redis.call('INCR', KEYS[1])
        if used == 1 then
            redis.call('PEXPIRE', KEYS[1], ARGV[2])
        end
        return ARGV[1] - used\
        """;

    private static final String SLIDING = """
        local now = tonumber(redis.call('GET', KEYS[1]) or '0')
        local before = tonumber(redis.call('GET', KEYS[2]) or '0')
        local over = (ARGV[3] % ARGV[2]) / ARGV[2]
        before = math.floor((1 - over) * before)
        if before + now >= tonumber(ARGV[1]) then
            return -1
        end
        now = redis.call('INCR', KEYS[1])
        if now == 1 then
            redis.call('PEXPIRE', KEYS[1], ARGV[2] * 2 + 1000)
        end
        return ARGV[1] - before - now\
        """;

    private static final int LIMIT = 6;
    private static final int WINDOW_MILLIS = 2_000;
    private static final int CALLS_MAX = 4;

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        boolean slides = random.nextBoolean();
        String key = session.key(slides ? "limit:sliding" : "limit:fixed");
        for (int left = random.nextInt(CALLS_MAX); left >= 0; left--) {
            long now = System.currentTimeMillis();
            long window = now / WINDOW_MILLIS;
            List<String> command = List.of(
                    "EVAL",
                    slides ? SLIDING : FIXED,
                    "2",
                    key + ":" + window,
                    key + ":" + (window - 1),
                    Integer.toString(LIMIT),
                    Integer.toString(WINDOW_MILLIS),
                    Long.toString(now));
            Call call = new Call.Admit(LIMIT, WINDOW_MILLIS, now, slides);
            if (!session.pipeline(List.of(new RoamingSession.Step(call, key, command)))
                    .getFirst()
                    .isOk()) {
                return;
            }
        }
    }
}
