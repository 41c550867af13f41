// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.metadata.Catalog;
import io.meridian.router.common.Access;
import io.meridian.router.common.Environment;
import io.meridian.router.common.RouterErrors;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes the catalog before a login to a managed database is rejected, because the database or its token may have
 * just been created through another node. Clients treat a rejection as final. Safe for any thread.
 */
final class CatalogRefreshes {
    static final Reply.Failure UNREACHABLE = FailureKind.LOADING.failure(
            "this node does not know the database, and cannot reach the metadata group to look it up");

    private static final Reply.Failure BEFORE_FAILOVER = FailureKind.LOADING.failure(
            "this node's databases are from before a failover, and it cannot reach the metadata group to update them");

    /**
     * Limit (pubsub): Credentials with a catalog refresh in progress or just ended | {CREDENTIALS_MAX} | The oldest
     * waits for another refresh
     */
    private static final int CREDENTIALS_MAX = 10_000;

    /** How long the outcome of a refresh stands for all logins with the same credential. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Pattern CREATED_NAME = Pattern.compile("[a-z0-9-]{1,57}-([0-9]{5,9})");

    private final Catalog catalog;
    // Stands still until a node has sessions.
    private volatile LongSupplier nanoClock = () -> 0;
    // Oldest first. Guarded by the monitor.
    private final LinkedHashMap<String, CompletableFuture<Outcome>> byCredential = new LinkedHashMap<>();

    private record Outcome(boolean isCurrent, long nanos) {}

    CatalogRefreshes(Catalog catalog) {
        this.catalog = catalog;
    }

    void attach(Environment environment) {
        nanoClock = environment.clock()::nanos;
    }

    /** The id at the end of a created database's name; empty for a name of any other form. */
    static OptionalInt idInName(String name) {
        Matcher parts = CREATED_NAME.matcher(name);
        int id = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
        return DatabaseIds.isCreated(id) ? OptionalInt.of(id) : OptionalInt.empty();
    }

    /**
     * Runs a lookup. If it fails, throws {@link RouterErrors#LOOKUP_PENDING} until it has also failed after a refresh.
     *
     * @param credential the same for each retry of one login; a digest or a name, never a secret
     * @param database the managed database that the credential claims to open; empty if it claims none
     */
    Optional<Access> lookUp(String credential, OptionalInt database, Supplier<Optional<Access>> lookup) {
        // Read before the lookup, which may otherwise have seen the older catalog.
        boolean isSuspect = catalog.predatesFailover();
        Optional<Access> found = lookup.get();
        if (isSuspect && found.filter(access -> access.definition().isManaged()).isPresent()) {
            Outcome refreshed = outcomeFor(credential);
            throw new CommandException(
                    refreshed == null || refreshed.isCurrent ? RouterErrors.LOOKUP_PENDING : BEFORE_FAILOVER);
        }
        if (found.isPresent() || database.isEmpty() || catalog.isDeleted(database.getAsInt())) {
            return found;
        }
        Outcome outcome = outcomeFor(credential);
        if (outcome == null) {
            throw new CommandException(RouterErrors.LOOKUP_PENDING);
        }
        // The refresh may have ended after the first lookup.
        found = lookup.get();
        if (found.isEmpty()
                && !outcome.isCurrent
                && catalog.find(database.getAsInt()).isEmpty()) {
            throw new CommandException(UNREACHABLE);
        }
        return found;
    }

    /** Starts a refresh for a credential, unless it has a running or recent one; null while that is running. */
    private synchronized @Nullable Outcome outcomeFor(String credential) {
        while (!byCredential.isEmpty()
                && (byCredential.size() > CREDENTIALS_MAX
                        || isExpired(byCredential.firstEntry().getValue()))) {
            byCredential.pollFirstEntry();
        }
        CompletableFuture<Outcome> refresh = byCredential.get(credential);
        if (refresh == null || isExpired(refresh)) {
            refresh = catalog.refresh().thenApply(isCurrent -> new Outcome(isCurrent, nanoClock.getAsLong()));
            byCredential.putLast(credential, refresh);
        }
        return refresh.isDone() ? refresh.join() : null;
    }

    private boolean isExpired(CompletableFuture<Outcome> refresh) {
        return refresh.isDone() && nanoClock.getAsLong() - refresh.join().nanos > VALID_NANOS;
    }
}
