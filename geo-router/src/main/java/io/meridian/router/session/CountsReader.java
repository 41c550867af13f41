// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.entry.Replica;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.route.AppliedWait;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import io.meridian.router.route.Routing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the sizes of a session's database from all of its groups, including the session's own writes. Confined to the
 * event loop.
 *
 * <p>Unlike {@link Reads}, it gives up after a second, because INFO also diagnoses outages.
 */
public final class CountsReader {
    private static final Logger LOG = LoggerFactory.getLogger(CountsReader.class);

    private static final long TIMEOUT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 10;
    private static final Query COUNT = keys -> DatabaseCounts.of(keys).toReply();

    private final NodeContext context;
    private final Loop loop;
    private final ClientState clientState;
    private final Routing routing;
    private final ReadConsistency consistency;
    private final InternalReader reader;

    public CountsReader(SessionParts parts, InternalReader reader) {
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.clientState = parts.client().clientState();
        this.routing = parts.routing();
        this.consistency = parts.consistency();
        this.reader = reader;
    }

    /** Completes on the event loop, and at once if the local replicas can answer. Empty if any group cannot. */
    public CompletableFuture<Optional<DatabaseCounts>> read() {
        return read(context.nanos());
    }

    private CompletableFuture<Optional<DatabaseCounts>> read(long startNanos) {
        if (!clientState.isAuthenticated()) {
            return CompletableFuture.completedFuture(Optional.of(DatabaseCounts.NONE));
        }
        long leftMillis = Math.max(0, TIMEOUT_MILLIS - TimeUnit.NANOSECONDS.toMillis(context.nanos() - startNanos));
        // The main group is last, so that its scripts count.
        List<CompletableFuture<Reply>> parts = routing.newest().routes().reversed().stream()
                .map(route -> readGroup(route, clientState.databaseId(), leftMillis))
                .toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    List<Reply> replies =
                            parts.stream().map(CompletableFuture::join).toList();
                    if (leftMillis == 0 || !replies.contains(Errors.KEYS_MOVING)) {
                        return CompletableFuture.completedFuture(DatabaseCounts.sumOf(replies));
                    }
                    CompletableFuture<Boolean> paused = new CompletableFuture<>();
                    loop.schedule(() -> paused.complete(true), RETRY_MILLIS);
                    return paused.thenCompose(_ -> read(startNanos));
                });
    }

    private CompletableFuture<Reply> readGroup(GroupRoute route, int database, long timeoutMillis) {
        if (route.isRemote()) {
            long minIndex = consistency.minIndexes().forAnyReplica(route);
            long incarnation = consistency.minIndexes().incarnation(route);
            return CompletableFuture.supplyAsync(
                            () -> askUpstream(route, database, minIndex, incarnation, timeoutMillis),
                            Thread::startVirtualThread)
                    .whenCompleteAsync((_, _) -> {}, loop::run);
        }
        long minIndex = consistency.minIndexes().forLocalRead(route);
        if (route.hasApplied(minIndex)) {
            return CompletableFuture.completedFuture(readLocally(route, database));
        }
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        var _ = new AppliedWait(
                        loop, route, minIndex, timeoutMillis, () -> reply.complete(readLocally(route, database)))
                .orElse(() -> reply.complete(DatabaseCounts.UNKNOWN));
        return reply;
    }

    private static Reply readLocally(GroupRoute route, int database) {
        Reply[] reply = {DatabaseCounts.UNKNOWN};
        Replica own = route.localReplica();
        if (own != null) {
            own.readCounters(database, keys -> reply[0] = COUNT.answer(keys));
        }
        return reply[0];
    }

    /** Blocks, on its own thread. */
    private Reply askUpstream(GroupRoute route, int database, long minIndex, long incarnation, long timeoutMillis) {
        try {
            if (route.view().featureLevel() >= FeatureLevels.LEVEL_4) {
                return reader.readAtUpstream(
                                route, database, DatabaseCounts.QUERY, minIndex, incarnation, timeoutMillis)
                        .reply();
            }
        } catch (TimeoutException silent) {
            LOG.debug("the size of database {} is unknown: {}", database, silent.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return DatabaseCounts.UNKNOWN;
    }
}
