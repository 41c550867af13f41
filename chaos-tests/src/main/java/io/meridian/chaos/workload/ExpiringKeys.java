// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Writes keys once with a TTL. All clients read them until shortly after they expire. */
final class ExpiringKeys implements Activity {
    private static final int ACTIVE_KEYS = 8;
    private static final int TTL_MILLIS_MIN = 100;
    private static final int TTL_MILLIS_MAX = 6_000;

    /** Long enough to detect a key that outlives its expiry because of a 30 s clock skew. */
    private static final long READ_AFTER_EXPIRY_NANOS = Duration.ofSeconds(3).toNanos();

    private record ActiveKey(String key, long replaceNanos) {}

    private final AtomicReferenceArray<@Nullable ActiveKey> active = new AtomicReferenceArray<>(ACTIVE_KEYS);

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        int slot = random.nextInt(ACTIVE_KEYS);
        ActiveKey now = active.get(slot);
        if (now != null && now.replaceNanos() - System.nanoTime() > 0) {
            session.pipeline(List.of(new RoamingSession.Step(new Call.Get(), now.key())));
            return;
        }
        long millis = random.nextLong(TTL_MILLIS_MIN, TTL_MILLIS_MAX);
        String value = session.uniqueValue();
        ActiveKey next = new ActiveKey(
                session.key("ending:" + value),
                System.nanoTime() + Duration.ofMillis(millis).toNanos() + READ_AFTER_EXPIRY_NANOS);
        if (active.compareAndSet(slot, now, next)) {
            session.pipeline(List.of(
                    new RoamingSession.Step(new Call.SetWithTtl(value, millis, random.nextBoolean()), next.key())));
        }
    }
}
