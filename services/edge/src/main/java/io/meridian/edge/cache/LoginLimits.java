// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.meridian.edge.link.Credential;
import io.meridian.engine.Reply;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the links that are opened for credentials that no origin has accepted yet, so that guessing costs neither
 * connections nor the places of good links. A client that is limited still passes through. Safe for any thread.
 */
final class LoginLimits {
    static final int FAILURES_PER_ADDRESS_MAX = 32;
    static final Duration PENALTY = Duration.ofSeconds(5);

    /**
     * Limit (edge-cache): First logins of cache links | {CONCURRENT_MAX} at a time; per client address,
     * {FAILURES_PER_ADDRESS_MAX} that fail or are under way in {PENALTY}; one in {PENALTY} for a refused credential |
     * The reads pass through
     */
    private static final int CONCURRENT_MAX = 128;

    private static final int CREDENTIAL_BYTES_MAX = 4_096;
    private static final int REMEMBERED_MAX = 10_000;

    private final Semaphore concurrent = new Semaphore(CONCURRENT_MAX);
    /** The fingerprints of credentials that were refused, with the error if the credential was the reason. */
    private final Cache<Long, Optional<Reply.Failure>> refused;
    /** For each address, the logins that have failed or are in progress. */
    private final Cache<InetAddress, AtomicInteger> unproven;

    LoginLimits(LongSupplier clockMillis) {
        Caffeine<Object, Object> briefly = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(REMEMBERED_MAX)
                .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clockMillis.getAsLong()))
                .expireAfterWrite(PENALTY);
        this.refused = briefly.build();
        this.unproven = briefly.build();
    }

    /** Begins a credential's first login; empty if it must not be tried now. */
    Optional<Attempt> begin(Credential credential, InetAddress client) {
        if (credential.byteCount() > CREDENTIAL_BYTES_MAX || refused.getIfPresent(credential.fingerprint()) != null) {
            return Optional.empty();
        }
        AtomicInteger ofAddress = unproven.get(client, _ -> new AtomicInteger());
        if (ofAddress.get() >= FAILURES_PER_ADDRESS_MAX || !concurrent.tryAcquire()) {
            return Optional.empty();
        }
        ofAddress.incrementAndGet();
        return Optional.of(new Attempt(ofAddress));
    }

    void refuse(Credential credential, Reply.@Nullable Failure unauthorized) {
        refused.put(credential.fingerprint(), Optional.ofNullable(unauthorized));
    }

    /** The error with which an origin has just refused the credential itself, if any. */
    Optional<Reply.Failure> unauthorized(Credential credential) {
        return refused.asMap().getOrDefault(credential.fingerprint(), Optional.empty());
    }

    /** A login in progress. Not thread-safe. */
    final class Attempt {
        private final AtomicInteger ofAddress;
        private boolean hasEnded;

        private Attempt(AtomicInteger ofAddress) {
            this.ofAddress = ofAddress;
        }

        /** Ends the attempt; only the first call counts. */
        void end(boolean isAccepted) {
            if (!hasEnded) {
                hasEnded = true;
                concurrent.release();
                ofAddress.addAndGet(isAccepted ? -1 : 0);
            }
        }
    }
}
