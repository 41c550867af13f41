// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Acquires a lock with a fencing token, writes with that token, and releases the lock, sometimes too late. */
final class LockHolders implements Activity {
    private static final String NOW = """
        local time = redis.call('TIME')
        local now = time[1] * 1000 + math.floor(time[2] / 1000)
        """;

    private static final String LOCK = NOW + """
        if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
            return false
        end
        return {redis.call('INCR', KEYS[2]), now}\
        """;

    private static final String UNLOCK = NOW + """
        local removed = 0
        if redis.call('GET', KEYS[1]) == ARGV[1] then
            removed = redis.call('DEL', KEYS[1])
        end
        return {removed, tonumber(redis.call('GET', KEYS[2])), now}\
        """;

    private static final String GUARDED = """
        if tonumber(ARGV[1]) < tonumber(redis.call('GET', KEYS[1]) or '0') then
            return 0
        end
        redis.call('SET', KEYS[1], ARGV[1])
        return 1\
        """;

    private static final int LOCKS = 2;
    private static final int TTL_MILLIS_MIN = 300;
    private static final int TTL_MILLIS_MAX = 2_500;
    private static final int WRITES_MAX = 2;

    /** One in this many holders delays its writes and its release, possibly until the lock has expired. */
    private static final int HOLDERS_PER_LATE = 4;

    private record Held(String key, String holder, long number) {}

    private final AtomicReference<@Nullable Held> late = new AtomicReference<>();

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        String key = session.key("lock:" + random.nextInt(LOCKS));
        String holder = session.uniqueValue();
        long millis = random.nextLong(TTL_MILLIS_MIN, TTL_MILLIS_MAX);
        Operation locked = run(session, new Call.Lock(holder, millis), key, LOCK, holder, Long.toString(millis));
        if (locked.isOk() && locked.result() instanceof Result.Elements tokenAndTime) {
            Held held =
                    new Held(key, holder, Long.parseLong(tokenAndTime.values().getFirst()));
            if (random.nextInt(HOLDERS_PER_LATE) == 0) {
                late.set(held);
            } else {
                use(session, held);
            }
        } else if (locked.isOk()) {
            Held old = late.getAndSet(null);
            if (old != null) {
                use(session, old);
            }
        }
    }

    private static void use(RoamingSession session, Held held) {
        for (int left = session.random().nextInt(WRITES_MAX + 1); left > 0; left--) {
            Call write = new Call.FencedWrite(held.number());
            if (!run(session, write, held.key() + ":guarded", GUARDED, Long.toString(held.number()))
                    .isOk()) {
                return;
            }
        }
        run(session, new Call.Unlock(held.holder()), held.key(), UNLOCK, held.holder());
    }

    private static Operation run(RoamingSession session, Call call, String key, String script, String... args) {
        List<String> command = new ArrayList<>(List.of("EVAL", script, "2", key, key + ":number"));
        command.addAll(List.of(args));
        return session.pipeline(List.of(new RoamingSession.Step(call, key, command)))
                .getFirst();
    }
}
