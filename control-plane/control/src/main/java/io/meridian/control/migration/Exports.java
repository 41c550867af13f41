// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.dump.RdbExport;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.UnknownName;
import io.meridian.router.acl.Credentials;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The operations that stream a database from a node, as an RDB file or as a {@link ExportFeed}. Thread-safe.
 *
 * <p>One export to a file runs at a time, on its own thread, a few chunks ahead of the client. While
 * {@code export-piece?run=…&piece=0}, 1, ... are in progress they return the file's bytes ({@link #bytesOf}), or a
 * message (possibly empty) if the client must retry the same chunk. The last response is done and carries the file's
 * header. {@code export} then summarizes the file.
 *
 * <p>The node writes no file itself: that would let any admin caller write to arbitrary paths.
 *
 * <p>Limit (imports): Log growth during an export | As for a lagging replica | The export is aborted
 */
public final class Exports implements AutoCloseable {
    /**
     * Returns one chunk of an export in Base64, by its {@code piece} number, for {@code admin export}. The operation
     * {@code export} itself only summarizes the run.
     */
    public static final String CHUNK = "export-piece";

    /**
     * Returns one chunk of a database's keys and their later changes, for {@code admin export --follow}. Its format is
     * internal.
     */
    public static final String CHANGES = "export-changes";

    /** The {@code piece} by which the client ends its run of {@link #CHANGES}. */
    static final long END = -1;

    private static final int CHUNK_BYTES = 1 << 20;
    /**
     * Limit (imports): Exports, per node | One, with {CHUNKS_AHEAD} chunks of {CHUNK_BYTES} waiting up to
     * {ExportChunks.FETCH_SECONDS} to be fetched | The next export waits; an unfetched one is aborted
     */
    private static final int CHUNKS_AHEAD = 4;

    /**
     * Limit (imports): Exports that follow a database, per node | {FOLLOWERS_MAX}, each with {CHUNKS_AHEAD} chunks of
     * about {ExportFeed.CHUNK_BYTES} and the keys that it is sending | Another one is refused
     */
    private static final int FOLLOWERS_MAX = 4;

    private static final Command.Query COUNT = view -> new Reply.Int(IntStream.range(0, GroupKeys.NUMBERS)
            .mapToLong(number -> view.numbered(number).size())
            .sum());

    private final NodeClock clock;
    private final Store store;
    private final Supplier<Credentials> credentials;
    private final Layouts layouts;
    private final NodeBudget budget;

    // The most recent export; guarded by the monitor.
    private @Nullable Run last;
    // The exports that follow a database, by their runs; guarded by the monitor.
    private final Map<String, ExportChunks> followers = new HashMap<>();

    public Exports(Store store, Supplier<Credentials> credentials, Layouts layouts, NodeBudget budget) {
        this.budget = budget;
        this.clock = store.clock();
        this.store = store;
        this.credentials = credentials;
        this.layouts = layouts;
    }

    /** Registers the operations and returns this, which the caller must close. */
    public Exports addTo(OperationRegistry operations) {
        operations.add("export", Operation.Role.ADMIN, guarded(operations, this::describe));
        operations.add(CHUNK, Operation.Role.ADMIN, guarded(operations, this::chunk));
        operations.add(CHANGES, Operation.Role.ADMIN, guarded(operations, this::changes));
        return this;
    }

    /** If the admin port needs no authentication, refuses to export a database that needs it. */
    private Operation guarded(OperationRegistry operations, Operation operation) {
        if (!operations.isOpen()) {
            return operation;
        }
        return request -> {
            Database database = database(request);
            // Checks the current users: ACL SETUSER may have added a password.
            return credentials
                            .get()
                            .anonymous()
                            .filter(open -> open.databaseId() == database.id())
                            .isPresent()
                    ? operation.execute(request)
                    : Outcome.refused("database " + database.name()
                            + " needs a token, but this node's admin port is open to anyone: give it a "
                            + "'peer-secret' or 'operators' first");
        };
    }

    /** The bytes in a response to {@link #CHUNK}; empty if the response is a message. */
    public static Optional<byte[]> bytesOf(String answer) {
        return ExportChunks.decoded(answer);
    }

    private Outcome describe(Operation.Request request) {
        if (request.isDryRun()) {
            Database database = database(request);
            Optional<List<Replica>> replicas = servingOf(layouts.now(database.id()));
            if (replicas.isEmpty() || layouts.hasHeldSource(database)) {
                return notServed(database);
            }
            long count = 0;
            for (Replica replica : replicas.get()) {
                Reply keys = replica.read(database.id(), 0, COUNT.answering());
                if (!(keys instanceof Reply.Int(long inGroup))) {
                    return Outcome.refused(((Reply.Failure) keys).line());
                }
                count += inGroup;
            }
            return Outcome.done("would export " + count + " keys of database " + database.name());
        }
        return find(request.required("run")).map(Run::summary).orElseGet(Exports::unknown);
    }

    private static Outcome unknown() {
        return Outcome.refused("this node knows no such export: the node was restarted, or another export has started");
    }

    private Outcome notServed(Database database) {
        if (layouts.hasHeldSource(database)) {
            return Outcome.refused("database " + database.name() + " waits for its move's target: see 'admin doctor'");
        }
        return Outcome.refused("this node has no serving replica of database " + database.name()
                + ": ask another node, see 'admin replicas'");
    }

    private Outcome chunk(Operation.Request request) {
        if (request.isDryRun()) {
            // The audit log would record a real export as a dry run.
            return Outcome.refused("a dry run has no chunks: call 'export' instead");
        }
        String name = request.required("run");
        long number = Long.parseLong(request.required(Operation.Request.CHUNK));
        Optional<Run> run = find(name);
        if (number == 0 && run.isEmpty()) {
            Database database = database(request);
            Layout layout = layouts.now(database.id());
            Optional<List<Replica>> replicas = servingOf(layout);
            if (replicas.isEmpty() || layouts.hasHeldSource(database)) {
                return notServed(database);
            }
            run = findOrStart(name, database, layout, replicas.get());
        }
        if (run.isEmpty()) {
            return number == 0 ? Outcome.inProgress("") : unknown();
        }
        return run.get().chunks.chunk(number);
    }

    private Outcome changes(Operation.Request request) {
        if (request.isDryRun()) {
            return Outcome.refused("a dry run has no chunks: call 'export' instead");
        }
        String name = request.required("run");
        long number = Long.parseLong(request.required(Operation.Request.CHUNK));
        ExportChunks chunks;
        synchronized (this) {
            followers.values().removeIf(ExportChunks::isFinished);
            if (number == END) {
                Optional.ofNullable(followers.remove(name)).ifPresent(ExportChunks::stop);
                return Outcome.done("");
            }
            if (number == 0 && !followers.containsKey(name)) {
                Optional<Outcome> refusal = follow(name, request);
                if (refusal.isPresent()) {
                    return refusal.get();
                }
            }
            chunks = followers.get(name);
        }
        return chunks == null ? unknown() : chunks.chunk(number);
    }

    /** Starts an export that follows a database, or returns the refusal. */
    private synchronized Optional<Outcome> follow(String name, Operation.Request request) {
        if (request.optional("database").isEmpty()
                && credentials.get().catalog().databases().size() > 1) {
            // The wrong one would replace the keys of the Redis.
            throw unknownDatabase(credentials.get().catalog());
        }
        Database database = database(request);
        int rdbVersion = Integer.parseInt(request.required(ExportFeed.RDB_VERSION));
        Layout layout = layouts.now(database.id());
        Optional<List<Replica>> replicas = servingOf(layout);
        if (replicas.isEmpty() || layouts.hasHeldSource(database)) {
            return Optional.of(notServed(database));
        }
        if (followers.size() >= FOLLOWERS_MAX) {
            return Optional.of(Outcome.refused(
                    "this node is followed by " + FOLLOWERS_MAX + " exports, which is the limit: ask another node"));
        }
        ExportChunks chunks = new ExportChunks(database.name(), CHUNKS_AHEAD, clock);
        followers.put(name, chunks);
        chunks.start(new ExportFeed(database.id(), layout, replicas.get(), rdbVersion, budget, chunks));
        return Optional.empty();
    }

    private synchronized Optional<Run> find(String name) {
        return Optional.ofNullable(last).filter(run -> run.name.equals(name));
    }

    /** Empty while another export is being written or fetched. */
    private synchronized Optional<Run> findOrStart(
            String name, Database database, Layout layout, List<Replica> replicas) {
        if (last == null || (!last.name.equals(name) && last.chunks.isFinished())) {
            last = new Run(name, database, layout, replicas, clock);
            last.chunks.start(last::write);
        }
        return find(name);
    }

    private Database database(Operation.Request request) {
        Catalog catalog = credentials.get().catalog();
        List<Database> configured = catalog.configured();
        return request.optional("database")
                .or(() -> configured.size() == 1
                        ? Optional.of(configured.getFirst().name())
                        : Optional.empty())
                .flatMap(catalog::find)
                .orElseThrow(() -> unknownDatabase(catalog));
    }

    private static IllegalArgumentException unknownDatabase(Catalog catalog) {
        return new IllegalArgumentException(
                "--database must name one of: " + UnknownName.firstNames(catalog.databases()));
    }

    /** The local replica of each group of the layout, in order; empty unless all exist and are serving. */
    private Optional<List<Replica>> servingOf(Layout layout) {
        List<Replica> serving = layout.groups().stream()
                .flatMap(group -> store.replica(group).stream())
                .filter(Replica::isServing)
                .toList();
        return serving.size() == layout.groups().size() ? Optional.of(serving) : Optional.empty();
    }

    @Override
    public synchronized void close() {
        if (last != null) {
            last.chunks.stop();
        }
        followers.values().forEach(ExportChunks::stop);
    }

    /** One export to a file. */
    private static final class Run {
        final String name;
        final ExportChunks chunks;

        private final Database database;
        private final Layout layout;
        private final List<Replica> replicas;
        private volatile Outcome outcome = Outcome.inProgress("the file is being written");

        Run(String name, Database database, Layout layout, List<Replica> replicas, NodeClock clock) {
            this.name = name;
            this.chunks = new ExportChunks(database.name(), CHUNKS_AHEAD, clock);
            this.database = database;
            this.layout = layout;
            this.replicas = new ArrayList<>(replicas);
        }

        /** Summarizes the file; this is the last request of an export. */
        Outcome summary() {
            Outcome summary = chunks.failure().orElse(outcome);
            if (summary.state() != Outcome.State.UNDER_WAY) {
                chunks.fetched();
            }
            return summary;
        }

        private void write() {
            try {
                chunks.offer(Outcome.done(ExportChunks.encoded(writeGroups())), () -> {});
            } finally {
                // The last run is retained and must not pin replicas that the node drops.
                replicas.clear();
            }
        }

        /** Writes the groups one after another, and returns the file's header. */
        private Bytes writeGroups() {
            RdbExport rdb = new RdbExport(layout, CHUNK_BYTES);
            boolean isFresh = true;
            List<Long> indexes = new ArrayList<>();
            int libraries = 0;
            Set<String> omissions = new LinkedHashSet<>();
            for (Replica replica : replicas) {
                isFresh &= chunks.awaitFresh(replica);
                try (DatabaseWalk walk = awaitWalk(replica)) {
                    DatabaseCursor cursor = walk.cursor();
                    long total = rdb.keys() + cursor.keyCount();
                    rdb.write(replica.group(), cursor, walk::take, chunk -> {
                        Outcome next =
                                Outcome.inProgress(ExportChunks.encoded(chunk)).withProgress(rdb.keys(), total);
                        chunks.offer(next, walk::check);
                    });
                    libraries = indexes.isEmpty() ? cursor.libraries().size() : libraries;
                    indexes.add(cursor.index());
                    omissions.addAll(cursor.exportWarnings());
                }
            }
            Table file = new Table("database", "index", "keys", "libraries", "version");
            file.add(
                    database.name(),
                    layout.isSplit() ? indexes : indexes.getFirst(),
                    rdb.keys(),
                    libraries,
                    rdb.version());
            String omitted = String.join("; ", omissions);
            outcome = (isFresh
                            ? Outcome.done(omitted)
                            : new Outcome(
                                    Outcome.State.INCOMPLETE,
                                    "the file is complete, but may lack the latest writes: this node "
                                            + "is far behind its leader, or has none"
                                            + (omitted.isEmpty() ? "" : "; " + omitted)))
                    .with(file);
            return RdbFile.head(rdb.version());
        }

        /** Waits for as long as the client keeps asking for chunks. */
        private DatabaseWalk awaitWalk(Replica replica) {
            try {
                return replica.awaitWalk(database.id(), Duration.ofNanos(Long.MAX_VALUE), () -> requireAwaited(replica))
                        .orElseThrow();
            } catch (InterruptedException _) {
                throw ExportChunks.stopping();
            }
        }

        private void requireAwaited(Replica replica) {
            if (chunks.isAbandoned()) {
                throw new IllegalStateException("this node was busy with a snapshot, a digest or another export for "
                        + ExportChunks.FETCH_SECONDS + " s");
            }
            if (!replica.isServing()) {
                throw new IllegalStateException("this node's replica is not serving");
            }
        }
    }
}
