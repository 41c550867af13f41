// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.link.Credential;
import io.meridian.engine.Reply;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a credential that one origin refuses from passing through to another that has missed its revocation. A
 * credential's link finds that out, so asking opens one. An edge with a single origin has nobody else to ask, and
 * checks nothing. Safe for any thread.
 */
public final class Revocations {
    private static final long WATCH_MILLIS = 1_000;
    private static final AttributeKey<Watch> WATCH = AttributeKey.valueOf(Revocations.class, "watch");

    private record Watch(Supplier<Credential> credential, InetAddress client, BooleanSupplier isBusy) {}

    private final CacheContext context;
    private final LoginLimits logins;
    private final BiFunction<Credential, InetAddress, @Nullable CredentialCache> caches;
    private final boolean hasSeveralOrigins;

    /** @param caches finds or opens a credential's cache; null if it cannot have one now */
    Revocations(
            CacheContext context,
            LoginLimits logins,
            BiFunction<Credential, InetAddress, @Nullable CredentialCache> caches) {
        this.context = context;
        this.logins = logins;
        this.caches = caches;
        this.hasSeveralOrigins = context.settings().origins().size() > 1;
    }

    /** The error with which another origin refuses a credential that a stale one still accepts; otherwise null. */
    public Reply.@Nullable Failure check(Credential credential, InetAddress client) {
        CredentialCache cache = isChecked(credential) ? caches.apply(credential, client) : null;
        return cache == null ? null : cache.revocation();
    }

    /** Also covers a connection that has stayed at a former origin, while the preferred one refuses its credential. */
    public Reply.@Nullable Failure check(Channel origin, Credential credential, InetAddress client) {
        Reply.Failure revocation = check(credential, client);
        return revocation == null && isChecked(credential) && !context.dialer().isPreferred(origin)
                ? logins.unauthorized(credential).orElse(null)
                : revocation;
    }

    private boolean isChecked(Credential credential) {
        return hasSeveralOrigins && !credential.equals(Credential.ANONYMOUS);
    }

    /**
     * Closes a connection to an origin if its credential is revoked while it is busy, as with a subscription. This
     * replaces the connection's earlier watch, and must be called on its event loop.
     *
     * @param isBusy the watch ends once this is false
     */
    public void watch(Channel origin, Supplier<Credential> credential, InetAddress client, BooleanSupplier isBusy) {
        if (hasSeveralOrigins && origin.attr(WATCH).getAndSet(new Watch(credential, client, isBusy)) == null) {
            pollLater(origin);
        }
    }

    private void pollLater(Channel origin) {
        var _ = origin.eventLoop().schedule(() -> poll(origin), WATCH_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll(Channel origin) {
        Attribute<Watch> slot = origin.attr(WATCH);
        Watch watch = slot.get();
        if (!origin.isActive() || !watch.isBusy().getAsBoolean()) {
            slot.set(null);
        } else if (check(origin, watch.credential().get(), watch.client()) == null) {
            pollLater(origin);
        } else {
            var _ = origin.close();
        }
    }
}
