// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.metadata.scram.ScramKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Derives SCRAM keys on one thread, which exists only while it has work. Databases take turns, so one that sets many
 * passwords delays only itself. Safe for any thread.
 */
public final class ScramDerivations {
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("scram-keys").factory());
    // Each database's last derivation, until it is complete. The next one enters the thread's queue only then.
    private final Map<Integer, CompletableFuture<?>> latest = new ConcurrentHashMap<>();

    /** Derives the encoded keys of passwords. Both maps are by digest. */
    public synchronized CompletableFuture<Map<String, Bytes>> derive(
            int database, Map<String, Bytes> passwords, Bytes salt) {
        CompletableFuture<Map<String, Bytes>> derived = latest.getOrDefault(
                        database, CompletableFuture.completedFuture(null))
                .handleAsync((_, _) -> keysOf(passwords, salt), thread);
        latest.put(database, derived);
        var _ = derived.whenComplete((_, _) -> latest.remove(database, derived));
        return derived;
    }

    private static Map<String, Bytes> keysOf(Map<String, Bytes> passwords, Bytes salt) {
        Map<String, Bytes> keys = new HashMap<>();
        passwords.forEach((digest, password) ->
                keys.put(digest, ScramKeys.of(password, salt).encoded()));
        return keys;
    }
}
