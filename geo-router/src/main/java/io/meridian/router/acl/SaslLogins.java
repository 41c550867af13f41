// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.acl.AclUser;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.DatabaseToken;
import io.meridian.metadata.User;
import io.meridian.metadata.scram.Scram;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.router.common.Access;
import io.meridian.router.common.RouterErrors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Authenticates Kafka clients. Their login name is {@code database/user}, a database alone, or a user alone as for
 * AUTH. A database is given by its fixed name, its id or its UUID. A created database's label is not unique among
 * owners, so it counts only together with a token, which identifies the database. A {@code +level} suffix is ignored.
 *
 * <p>Safe for any thread. The methods throw CommandException like {@link Credentials#open(Bytes)}.
 */
public final class SaslLogins {
    private static final Pattern ID = Pattern.compile("[0-9]{1,9}");
    private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    /** Stands for the id of a database whose UUID this node does not know. No database has it. */
    private static final int UNKNOWN_ID = -1;

    private final Credentials credentials;
    private final Catalog catalog;
    private final ActiveUsers users;
    private final CatalogRefreshes refreshes;
    private volatile ScramSalts decoys = new ScramSalts(Optional.empty());
    private volatile Optional<ScramDerivations> derivations = Optional.empty();

    /** Tests whether the client has one of a user's passwords. */
    @FunctionalInterface
    private interface Proof {
        /** The digest of that password. */
        Optional<String> digestIn(Database database, AclUser user);
    }

    SaslLogins(Credentials credentials, Catalog catalog, ActiveUsers users, CatalogRefreshes refreshes) {
        this.credentials = credentials;
        this.catalog = catalog;
        this.users = users;
        this.refreshes = refreshes;
    }

    /** Makes ACL SETUSER derive SCRAM keys, and sets the salts of unknown names. Call this before clients connect. */
    public void enable(ScramDerivations background, ScramSalts salts) {
        decoys = salts;
        derivations = Optional.of(background);
    }

    /** Empty for a router that has no threads besides its event loops. */
    public Optional<ScramDerivations> derivations() {
        return derivations;
    }

    /** Authenticates by password, for PLAIN and for HTTP Basic. It accepts everything that AUTH accepts. */
    public Optional<Access> open(Bytes name, Bytes password) {
        String login = withoutLevel(name.toString());
        String digest = AclUser.digestOf(password);
        // The label comes first, because a configured database of the same name may accept any password.
        return findByLabel(login, password)
                .or(() -> find(login, digest, (_, _) -> Optional.of(digest)))
                .or(() -> credentials.open(Bytes.of(login), password));
    }

    /** Tries the database that issued a token, if the login name starts with its label. */
    private Optional<Access> findByLabel(String login, Bytes token) {
        if (DatabaseToken.idOf(token).isEmpty()) {
            return Optional.empty();
        }
        int slash = login.indexOf('/');
        String named = slash < 0 ? login : login.substring(0, slash);
        return credentials
                .open(token)
                .filter(access -> hasLabel(access.definition(), named))
                .filter(access -> slash < 0 || access.user().equals(login.substring(slash + 1)));
    }

    /** The fixed name without the id counts too, so that a rename does not lock out the clients that use it. */
    private static boolean hasLabel(Database database, String label) {
        return database.isCreated()
                && (database.record().orElseThrow().getLabel().equals(label)
                        || database.name().equals(label + "-" + database.id()));
    }

    /**
     * Authenticates by a SCRAM proof. Unlike a password, a proof does not identify a database: a user alone must be in
     * the configuration file, or in the only or the anonymous database.
     *
     * @param attempt identifies this login, and is the same when the call is repeated
     * @param isProven whether the proof was made with the password of these keys
     */
    public Optional<Access> open(String name, String attempt, Predicate<ScramKeys> isProven) {
        Proof proof = (database, user) -> scramKeysOf(database, user).entrySet().stream()
                .filter(keys -> isProven.test(keys.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        String login = withoutLevel(name);
        return find(login, attempt, proof).or(() -> findUser(login, proof));
    }

    /**
     * The salt for a SCRAM login: the one that all passwords have for which the name may stand, or else the common one.
     * A name without passwords gets a salt too.
     *
     * @param attempt as for {@link #open(String, String, Predicate)}
     */
    public Bytes saltOf(String name, String attempt) {
        String login = withoutLevel(name);
        Set<Bytes> salts = new HashSet<>();
        Proof collect = (database, user) -> {
            scramKeysOf(database, user)
                    .values()
                    .forEach(keys -> salts.add(keys.salt().orElse(Scram.SALT)));
            return Optional.empty();
        };
        try {
            var _ = findKnown(login, collect);
            var _ = findUser(login, collect);
            if (salts.isEmpty()) {
                // This node may not have heard of the database or the user yet.
                var _ = find(login, attempt, collect);
            }
        } catch (CommandException undecided) {
            if (undecided.reply().equals(RouterErrors.LOOKUP_PENDING)) {
                throw undecided;
            }
            // Some passwords are not known yet, and this salt fits all.
            return Scram.SALT;
        }
        if (salts.isEmpty()) {
            return decoys.of(login);
        }
        return salts.size() == 1 ? salts.iterator().next() : Scram.SALT;
    }

    /** The salt of a user's other passwords, or a new one. */
    public Bytes saltForNewPassword(int databaseId, Bytes name) {
        return catalog.find(databaseId).stream()
                .flatMap(database -> Stream.ofNullable(
                                users.of(database).current().all().get(name))
                        .flatMap(user -> scramKeysOf(database, user).values().stream()))
                .flatMap(keys -> keys.salt().stream())
                .findFirst()
                .orElseGet(ScramKeys::newSalt);
    }

    private static String withoutLevel(String name) {
        int plus = name.indexOf('+');
        return plus < 0 ? name : name.substring(0, plus);
    }

    /** Tries the database that a login name starts with. */
    private Optional<Access> find(String login, String attempt, Proof proof) {
        return refreshes.lookUp(attempt, managedId(databaseIn(login)), () -> findKnown(login, proof));
    }

    /** The same without a refresh of the catalog. */
    private Optional<Access> findKnown(String login, Proof proof) {
        int slash = login.indexOf('/');
        return databaseOf(databaseIn(login))
                .flatMap(database -> findIn(
                        database, slash < 0 ? impliedUsers(database) : List.of(login.substring(slash + 1)), proof));
    }

    private static String databaseIn(String login) {
        int slash = login.indexOf('/');
        return slash < 0 ? login : login.substring(0, slash);
    }

    private Optional<Database> databaseOf(String named) {
        return catalog.find(named)
                .or(() -> ID.matcher(named).matches()
                        ? catalog.find(Integer.parseInt(named))
                        : catalog.findByUuid(named));
    }

    /** The managed database that a name stands for, whose record may be newer than this node's catalog. */
    private OptionalInt managedId(String named) {
        Optional<Database> known = databaseOf(named);
        if (known.isPresent()) {
            return known.get().isManaged() ? OptionalInt.of(known.get().id()) : OptionalInt.empty();
        }
        if (ID.matcher(named).matches()) {
            int id = Integer.parseInt(named);
            return DatabaseIds.isCreated(id) ? OptionalInt.of(id) : OptionalInt.empty();
        }
        return UUID.matcher(named).matches() ? OptionalInt.of(UNKNOWN_ID) : CatalogRefreshes.idInName(named);
    }

    /** The users that a database's name alone stands for. As with AUTH, any token of a created database will do. */
    private static List<String> impliedUsers(Database database) {
        return database.isCreated() ? database.users().stream().map(User::name).toList() : List.of(User.DEFAULT);
    }

    private Optional<Access> findUser(String user, Proof proof) {
        if (user.contains("/")) {
            return Optional.empty();
        }
        Optional<Database> implied = catalog.configured().size() == 1
                ? catalog.find(catalog.configured().getFirst().id())
                : catalog.anonymous();
        // Elsewhere only a configured token counts, because two databases may have set the same password.
        Proof byToken = (database, found) -> proof.digestIn(database, found)
                .filter(digest -> catalog.login(user, new AccessToken(digest))
                        .filter(login -> login.database().id() == database.id())
                        .isPresent());
        return implied.flatMap(database -> findIn(database, List.of(user), proof))
                .or(() -> catalog.preloaded().stream()
                        .filter(configured -> configured.hasUser(user))
                        .flatMap(configured -> catalog.find(configured.id()).stream())
                        .flatMap(database -> findIn(database, List.of(user), byToken).stream())
                        .findFirst());
    }

    private Optional<Access> findIn(Database database, List<String> names, Proof proof) {
        DatabaseUsers of = users.of(database);
        return credentials.orNotLoaded(
                of,
                () -> names.stream()
                        .map(Bytes::of)
                        .flatMap(name -> Optional.ofNullable(of.current().all().get(name))
                                .flatMap(user -> proof.digestIn(database, user))
                                .flatMap(digest -> credentials.byPassword(of, name, digest, Optional.empty()))
                                .stream())
                        .findFirst());
    }

    /** The keys of a user's passwords, by digest: those from ACL SETUSER, and those of the database's own tokens. */
    private Map<String, ScramKeys> scramKeysOf(Database database, AclUser user) {
        Map<String, ScramKeys> keys = new HashMap<>();
        // A node without a Kafka port has no keys to put into the record of a database that it adopts.
        Stream<Database> configured = database.isManaged() && !database.isCreated()
                ? catalog.configured().stream().filter(original -> original.id() == database.id())
                : Stream.empty();
        Stream.concat(Stream.of(database), configured)
                .flatMap(source -> source.users().stream())
                .filter(own -> !own.scramKeys().equals(ScramKeys.NONE)
                        && user.passwords().contains(own.token().sha256()))
                .forEach(own -> keys.put(own.token().sha256(), own.scramKeys()));
        user.scramKeys().forEach((digest, encoded) -> keys.put(digest, new ScramKeys(encoded)));
        return keys;
    }
}
