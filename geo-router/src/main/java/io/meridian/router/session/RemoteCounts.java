// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds INFO and MEMORY back until the upstreams have reported the sizes of a database that has no replica on this
 * node. Confined to the event loop.
 */
public final class RemoteCounts {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteCounts.class);

    private static final long TIMEOUT_MILLIS = 1_000;

    private static final Set<String> SIZE_SECTIONS = Set.of("keyspace", "memory");
    private static final Set<String> ALL_SECTIONS = Set.of("default", "all", "everything");
    private static final Reply.Failure UNKNOWN =
            FailureKind.TRYAGAIN.failure("no node with a replica has reported the database's size");

    private final SessionParts parts;
    private final Transactions transactions;
    private final InternalReader reader;
    private List<DatabaseCounts> counts = List.of();
    private boolean isComplete;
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

    /**
     * Whether the command must be offered again, once the session is resumed. Throws if it asks for sizes by name, and
     * they are unknown. A full INFO also diagnoses outages, so it leaves them out.
     */
    public boolean mustWait(Command command, Args args) {
        if (!(command instanceof Command.Local)
                || !(Transactions.isExec(command)
                        ? transactions.hasAny(RemoteCounts::needsCounts)
                        : needsCounts(command, args))) {
            return false;
        }
        if (isWaiting) {
            return true;
        }
        if (hasWaited) {
            hasWaited = false;
            if (!isComplete && asksForSizes(command, args)) {
                throw new CommandException(UNKNOWN);
            }
            return false;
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

    private static boolean needsCounts(Command command, Args args) {
        return asksForSizes(command, args)
                || (is(command, "INFO") && (args.count() == 1 || namesAny(args, ALL_SECTIONS)));
    }

    private static boolean asksForSizes(Command command, Args args) {
        return is(command, "MEMORY|STATS")
                || is(command, "MEMORY|DOCTOR")
                || (is(command, "INFO") && namesAny(args, SIZE_SECTIONS));
    }

    private static boolean is(Command command, String name) {
        return command.spec().name().equalsIgnoreCase(name);
    }

    private static boolean namesAny(Args args, Set<String> sections) {
        return IntStream.range(1, args.count())
                .anyMatch(i -> sections.contains(args.textAt(i).toLowerCase(Locale.ROOT)));
    }

    /** Blocks, on its own thread. */
    private void fetch(List<String> groups, int database) {
        List<Reply> answers = new ArrayList<>();
        try {
            groups.forEach(group -> ask(group, database).ifPresent(answers::add));
        } finally {
            parts.client().loop().run(() -> {
                counts = answers.stream()
                        .flatMap(reply -> DatabaseCounts.from(reply).stream())
                        .toList();
                isComplete = answers.size() == groups.size();
                isWaiting = false;
                hasWaited = true;
                parts.client().backpressure().releaseIfAllAnswered();
            });
        }
    }

    private Optional<Reply> ask(String group, int database) {
        try {
            return Optional.of(reader.readNearest(group, database, DatabaseCounts.QUERY, TIMEOUT_MILLIS)
                    .reply());
        } catch (TimeoutException silent) {
            LOG.debug("the size of database {} is unknown: {}", database, silent.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
