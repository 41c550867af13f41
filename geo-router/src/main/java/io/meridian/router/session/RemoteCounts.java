// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds INFO and MEMORY back until the upstreams have reported the sizes of a database that has no replica on this
 * node. Confined to the event loop.
 */
public final class RemoteCounts {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteCounts.class);

    /** These commands diagnose outages too, so they then leave out a group. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final SessionParts parts;
    private final Transactions transactions;
    private final InternalReader reader;
    private List<DatabaseCounts> counts = List.of();
    private boolean isWaiting;
    // Set from the answer until the command is offered again.
    private boolean hasWaited;

    public RemoteCounts(SessionParts parts, Transactions transactions, InternalReader reader) {
        this.parts = parts;
        this.transactions = transactions;
        this.reader = reader;
    }

    /** The answers for the last command that needed them. */
    public List<DatabaseCounts> counts() {
        return counts;
    }

    /** Whether the command must be offered again, once the session is resumed. */
    public boolean mustWait(Command command) {
        if (!(command instanceof Command.Local)
                || !(Transactions.isExec(command)
                        ? transactions.hasAny((queued, _) -> needsCounts(queued))
                        : needsCounts(command))) {
            return false;
        }
        if (isWaiting || hasWaited) {
            hasWaited = false;
            return isWaiting;
        }
        List<String> groups = parts.routing().newest().routes().stream()
                .filter(route -> route.isRemote() && route.view().featureLevel() >= FeatureLevels.LEVEL_4)
                .map(GroupRoute::name)
                .toList();
        if (groups.isEmpty()) {
            counts = List.of();
            return false;
        }
        if (parts.client().unanswered().getAsInt() == 0) {
            int database = parts.client().clientState().databaseId();
            isWaiting = true;
            Thread.startVirtualThread(() -> fetch(groups, database));
        }
        return true;
    }

    private static boolean needsCounts(Command command) {
        String name = command.spec().name();
        return name.equalsIgnoreCase("INFO")
                || name.equalsIgnoreCase("MEMORY|STATS")
                || name.equalsIgnoreCase("MEMORY|DOCTOR");
    }

    /** Blocks, on its own thread. */
    private void fetch(List<String> groups, int database) {
        List<DatabaseCounts> answers = new ArrayList<>();
        try {
            for (String group : groups) {
                DatabaseCounts.from(reader.readNearest(group, database, DatabaseCounts.QUERY, TIMEOUT_MILLIS)
                                .reply())
                        .ifPresent(answers::add);
            }
        } catch (TimeoutException silent) {
            LOG.debug("the size of database {} is unknown: {}", database, silent.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            parts.client().loop().run(() -> {
                counts = answers;
                isWaiting = false;
                hasWaited = true;
                parts.client().backpressure().releaseIfAllAnswered();
            });
        }
    }
}
