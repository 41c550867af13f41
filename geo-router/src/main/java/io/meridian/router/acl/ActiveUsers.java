// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.entry.GroupView;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.common.RouterErrors;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** The users of the databases that are active on this node, loaded at a database's first login. Safe for any thread. */
public final class ActiveUsers {
    private final Catalog catalog;
    private final Set<Integer> preloaded;
    private final Map<Integer, DatabaseUsers> byDatabase = new ConcurrentHashMap<>();
    private final StalenessLimit stalenessLimit = new StalenessLimit();
    // Without a router, the users are those of the catalog.
    private volatile Consumer<Database> activate = database -> byDatabase.putIfAbsent(database.id(), create(database));
    private volatile IntConsumer listener = _ -> {};

    ActiveUsers(Catalog catalog) {
        this.catalog = catalog;
        this.preloaded = catalog.preloaded().stream().map(Database::id).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Connects the users to a router.
     *
     * @param activator finds a database's main group and calls {@link #follow}, if this node has a route to it
     * @param changed is told whose users or settings have changed, usually on the applier's thread
     */
    public void attach(Consumer<Database> activator, IntConsumer changed) {
        activate = activator;
        listener = changed;
    }

    public StalenessLimit stalenessLimit() {
        return stalenessLimit;
    }

    private DatabaseUsers create(Database database) {
        boolean isOpen =
                catalog.anonymous().filter(open -> open.id() == database.id()).isPresent();
        return new DatabaseUsers(database, isOpen, !isPreloaded(database.id()));
    }

    /** Whether a database is still in the catalog. A removed one stays active for a while. */
    boolean exists(int database) {
        return catalog.find(database).isPresent();
    }

    boolean isPreloaded(int database) {
        return preloaded.contains(database);
    }

    /** A database's users, which are loaded if necessary. Throws while this node has no route to its groups. */
    // A different object only means that the catalog may have a newer version.
    @SuppressWarnings("ReferenceEquality")
    DatabaseUsers of(Database database) {
        DatabaseUsers users = byDatabase.get(database.id());
        if (users == null) {
            activate.accept(database);
            users = find(database.id()).orElseThrow(() -> new CommandException(RouterErrors.LOOKUP_PENDING));
        }
        if (users.database() != database) {
            users.redefine(catalog);
        }
        return users;
    }

    /** Like {@link #of(Database)}; empty if the catalog lacks the database. */
    Optional<DatabaseUsers> of(int database) {
        return catalog.find(database).map(this::of);
    }

    /** A database's users, if they are loaded. */
    Optional<DatabaseUsers> find(int database) {
        return Optional.ofNullable(byDatabase.get(database));
    }

    Collection<DatabaseUsers> all() {
        return byDatabase.values();
    }

    /**
     * Makes a replica the source of a database's users, in place of an earlier one. For one thread at a time.
     *
     * @param hasMoved whether the database started out in another group
     */
    public void follow(Database database, GroupView from, boolean hasMoved) {
        DatabaseUsers users = find(database.id()).orElseGet(() -> create(database));
        users.follow(from, hasMoved, from.whenChanged(database.id(), AclUsers.NUMBER, Bytes.EMPTY, () -> {
            users.changed();
            changed(users);
        }));
        // Published only now, because until then it would report the catalog's users as known.
        byDatabase.put(database.id(), users);
        // The catalog's listener did not find an unpublished object.
        users.redefine(catalog);
        if (hasMoved) {
            changed(users);
        }
    }

    /** Signals that a database's users may have changed. */
    void changed(DatabaseUsers users) {
        users.outdate();
        listener.accept(users.id());
    }

    /** Applies the catalog's change or removal of a database, and has its clients checked again. */
    public void redefine(int database) {
        find(database).ifPresent(users -> {
            users.redefine(catalog);
            changed(users);
        });
    }

    /** Invalidates a database's cached users, so that they are read again and tokens are looked up again. */
    public void invalidate(int database) {
        find(database).ifPresent(users -> {
            users.changed();
            users.outdate();
        });
    }

    /** Unloads the users of a database that is no longer active. */
    public void release(int database) {
        Optional.ofNullable(byDatabase.remove(database)).ifPresent(DatabaseUsers::close);
    }

    /**
     * The databases whose users have become known since the last call. Their existing clients must be checked again.
     */
    public List<Integer> takeNewlyKnown() {
        return all().stream()
                .filter(DatabaseUsers::takeNewlyKnown)
                .map(DatabaseUsers::id)
                .toList();
    }
}
