// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.DatabaseMap;
import io.meridian.metadata.limit.TimeLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The databases that this node serves: the configured ones, and the active managed ones.
 *
 * <p>An access token belongs to exactly one user of one database, so the token alone identifies a client. Thread-safe;
 * lookups take no lock.
 */
public final class Catalog {
    private static final int PRELOADED_MAX = 64;

    private final List<Database> configured;
    private final List<Database> preloaded;
    private final Optional<String> anonymous;
    private final Map<Integer, Database> byId = new ConcurrentSkipListMap<>();
    // Looked up for each batch of writes. Changed under the monitor.
    private final DatabaseMap<TimeLimits> timeLimits = new DatabaseMap<>();
    private final Map<String, Database> byName = new ConcurrentHashMap<>();
    private final Map<String, Database> byUuid = new ConcurrentHashMap<>();
    private final Map<AccessToken, Login> logins = new ConcurrentHashMap<>();
    private final List<Consumer<Change>> listeners = new CopyOnWriteArrayList<>();

    private volatile Source source = Source.NONE;

    /** Where the managed databases come from. */
    public interface Source {
        /** The source of a catalog that nobody changes. */
        Source NONE = new Source() {
            @Override
            public CompletableFuture<Boolean> refresh() {
                return CompletableFuture.completedFuture(true);
            }

            @Override
            public boolean isDeleted(int id) {
                return false;
            }
        };

        /** See {@link Catalog#refresh}. */
        CompletableFuture<Boolean> refresh();

        boolean isDeleted(int id);

        /** See {@link Catalog#predatesFailover}. */
        default boolean predatesFailover() {
            return false;
        }
    }

    /** The identity of a client: a user of a database. */
    public record Login(Database database, User user) {
        /** This user's consistency level over RESP, unless the request or connection sets one. */
        public Consistency resp() {
            return user.consistency().orElse(database.resp());
        }

        /** This user's consistency level over REST, unless the request sets one or carries a session token. */
        public Consistency rest() {
            return user.consistency().orElse(database.rest());
        }
    }

    /** A change of one database: {@code before} is empty if it was added, and {@code after} if it was removed. */
    public record Change(int id, Optional<Database> before, Optional<Database> after) {}

    /**
     * Throws IllegalArgumentException for a duplicate name, id or access token, or an unknown anonymous database.
     *
     * @param anonymous the database that unauthenticated connections use, with all permissions; empty for none
     */
    public Catalog(List<Database> configured, Optional<String> anonymous) {
        for (Database database : configured) {
            if (byId.containsKey(database.id())) {
                throw new IllegalArgumentException("database id " + database.id() + " occurs twice");
            }
            checkUnique(database);
            index(database);
        }
        if (anonymous.isPresent() && !byName.containsKey(anonymous.get())) {
            throw new IllegalArgumentException("there is no database " + anonymous.get());
        }
        this.configured = List.copyOf(configured);
        this.preloaded = IntStream.range(0, configured.size())
                .filter(i -> i < PRELOADED_MAX
                        || anonymous.filter(configured.get(i).name()::equals).isPresent())
                .mapToObj(configured::get)
                .toList();
        this.anonymous = anonymous;
    }

    /** Registers a listener. It is called after each change, one change at a time, and must not block. */
    public void onChange(Consumer<Change> listener) {
        listeners.add(listener);
    }

    public void source(Source managed) {
        source = managed;
    }

    /**
     * Asks for the changes that were committed before this call; concurrent calls share one request. Does not block.
     *
     * @return completes within a few seconds, on any thread, with whether the catalog now has those changes
     */
    public CompletableFuture<Boolean> refresh() {
        return source.refresh();
    }

    /** Whether this node knows that the database with this id has been deleted, or is being deleted. */
    public boolean isDeleted(int id) {
        return source.isDeleted(id);
    }

    /** Whether the managed databases are from before a completed failover, and so may have revoked tokens. */
    public boolean predatesFailover() {
        return source.predatesFailover();
    }

    /** Adds a database, or replaces the one with its id. Throws if another database has its name or a token. */
    public synchronized void put(Database database) {
        Database before = byId.get(database.id());
        // The null check spares a starting node the slow first call of a record's equals.
        if (before != null && before.equals(database)) {
            return;
        }
        checkUnique(database);
        index(database);
        if (before != null) {
            unindex(before);
        }
        publish(new Change(database.id(), Optional.ofNullable(before), Optional.of(database)));
    }

    /** Removes a database, if the catalog has it. */
    public synchronized void remove(int id) {
        Database before = byId.remove(id);
        if (before != null) {
            var _ = timeLimits.remove(id);
            unindex(before);
            publish(new Change(id, Optional.of(before), Optional.empty()));
        }
    }

    private void checkUnique(Database database) {
        if (byName.getOrDefault(database.name(), database).id() != database.id()) {
            throw new IllegalArgumentException("database " + database.name() + " occurs twice");
        }
        Set<AccessToken> own = new HashSet<>();
        for (User user : database.users()) {
            Login other = logins.get(user.token());
            if (!own.add(user.token()) || (other != null && other.database().id() != database.id())) {
                throw new IllegalArgumentException(
                        "the access token of user " + user.name() + " of " + database.name() + " occurs twice");
            }
        }
    }

    /** The id comes first, so that a database that is found by a token can also be found by its id. */
    private void index(Database database) {
        timeLimits.put(database.id(), database.time());
        byId.put(database.id(), database);
        byName.put(database.name(), database);
        database.record().ifPresent(record -> byUuid.put(record.getUuid(), database));
        database.users().forEach(user -> logins.put(user.token(), new Login(database, user)));
    }

    /** Removes the name and the tokens that still lead to this version of a database. */
    private void unindex(Database old) {
        byName.remove(old.name(), old);
        old.record().ifPresent(record -> byUuid.remove(record.getUuid(), old));
        old.users().forEach(user -> logins.remove(user.token(), new Login(old, user)));
    }

    private void publish(Change change) {
        listeners.forEach(listener -> listener.accept(change));
    }

    /**
     * A copy of all databases: the configured ones in the order of the file, then the others by id. There may be tens
     * of thousands, so periodic work must not call this.
     */
    public List<Database> databases() {
        Map<Integer, Database> others = new LinkedHashMap<>(byId);
        List<Database> all = new ArrayList<>();
        configured.forEach(
                database -> Optional.ofNullable(others.remove(database.id())).ifPresent(all::add));
        all.addAll(others.values());
        return List.copyOf(all);
    }

    /** The databases as the configuration file has them, even if they have been adopted since. */
    public List<Database> configured() {
        return configured;
    }

    /**
     * The configured databases that a node keeps ready for clients at all times: the first 64 of the file, and the
     * anonymous one. It loads the users and routes of the others when a client needs them.
     */
    public List<Database> preloaded() {
        return preloaded;
    }

    /** The number of databases. */
    public int size() {
        return byName.size();
    }

    public Optional<Database> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Database> find(int id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Finds a managed database by its id in the management API. */
    public Optional<Database> findByUuid(String uuid) {
        return Optional.ofNullable(byUuid.get(uuid));
    }

    /** A database's time limits, or none if it is unknown. Neither locks nor allocates. */
    public TimeLimits timeLimitsOf(int id) {
        return Objects.requireNonNullElse(timeLimits.get(id), TimeLimits.NONE);
    }

    /** The database of unauthenticated connections; empty if they must authenticate. */
    public Optional<Database> anonymous() {
        return anonymous.flatMap(this::find);
    }

    /** Whether any user has an access token. */
    public boolean hasLogins() {
        return !logins.isEmpty();
    }

    /** The user that has this access token. */
    public Optional<Login> login(AccessToken token) {
        return Optional.ofNullable(logins.get(token));
    }

    /** The user that has this access token, if it also has this name. */
    public Optional<Login> login(String user, AccessToken token) {
        return login(token).filter(login -> login.user().name().equals(user));
    }

    @Override
    public String toString() {
        return "Catalog" + byId.values();
    }
}
