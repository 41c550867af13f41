// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.GroupView;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.DatabaseToken;
import io.meridian.metadata.User;
import io.meridian.router.common.Access;
import io.meridian.router.common.Environment;
import io.meridian.router.common.RouterErrors;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which database and user a credential opens. Only digests of secrets are compared, never the secrets. Safe for
 * any thread.
 *
 * <p>A created database is selected only by something that names it: one of its issued tokens, a token from {@link
 * #restToken}, or the login name {@code database/user}. Its tenant chooses its other passwords, and could otherwise
 * capture a neighbour's logins. A configured database is also selected by a long password (ADR 0077).
 */
public final class Credentials {
    /** The prefix of every token that {@link #restToken} creates. */
    private static final String TOKEN_PREFIX = "mrt_";

    static final Reply.Failure USERS_NOT_LOADED = FailureKind.LOADING.failure("this node has not loaded the users yet");
    private static final Reply.Failure BAD_NAME =
            new Reply.Failure("ERR Usernames can't contain '+' or '/': a login name has the form database/user+level");

    /** A password of this length is assumed to be unguessable. ACL GENPASS creates longer ones. */
    private static final int STRONG_BYTES = 32;

    private final Catalog catalog;
    private final CommandTable commands;
    private final ActiveUsers users;
    private final PasswordIndex passwords = new PasswordIndex();
    private final CatalogRefreshes refreshes;
    private final Set<String> configuredNames;
    private final SignedLogins signed;
    private final SaslLogins sasl;

    public Credentials(Catalog catalog, CommandTable commands) {
        this.catalog = catalog;
        this.commands = commands;
        this.users = new ActiveUsers(catalog);
        this.refreshes = new CatalogRefreshes(catalog);
        this.configuredNames = catalog.configured().stream()
                .flatMap(database -> database.users().stream())
                .map(User::name)
                .collect(Collectors.toUnmodifiableSet());
        this.signed = new SignedLogins(this, catalog, users, refreshes);
        this.sasl = new SaslLogins(this, catalog, users, refreshes);
    }

    /** Sets the clock that times the refreshes of the catalog. */
    public void attach(Environment environment) {
        refreshes.attach(environment);
    }

    /** Sets the groups in which to look for the passwords of configured databases that are not active. */
    public void attach(Supplier<List<GroupView>> groups) {
        passwords.attach(groups);
    }

    public Catalog catalog() {
        return catalog;
    }

    public SignedLogins signed() {
        return signed;
    }

    public SaslLogins sasl() {
        return sasl;
    }

    public ActiveUsers users() {
        return users;
    }

    /**
     * Authenticates by user name and password. A client that is configured only by a URL can append its consistency
     * level to the name: {@code default+linearizable}, or {@code default+bounded.500} because a URL's user name cannot
     * contain an unescaped equals sign.
     */
    public Optional<Access> open(Bytes user, Bytes password) {
        return open(user, password, _ -> true);
    }

    /** Like {@link #open(Bytes, Bytes)}, but an access that is not admitted fails exactly like a wrong password. */
    public Optional<Access> open(Bytes user, Bytes password, Predicate<Access> isAdmitted) {
        String name = user.toString();
        int plus = name.indexOf('+');
        Optional<Consistency> level = Optional.empty();
        String refusal = "";
        if (plus >= 0) {
            String word = name.substring(plus + 1).replace('.', '=');
            name = name.substring(0, plus);
            try {
                level = Optional.of(Consistency.parse(word));
            } catch (IllegalArgumentException unknown) {
                refusal = String.valueOf(unknown.getMessage());
            }
        }
        Optional<Access> opened = find(name, password, level).filter(isAdmitted);
        // Report a bad level only after successful authentication, or the error would suggest that a wrong password was
        // right.
        if (opened.isPresent() && !refusal.isEmpty()) {
            throw new CommandException("ERR " + refusal);
        }
        if (level.filter(Consistency::isRegion).isPresent()) {
            opened.flatMap(access -> users.of(access.databaseId()))
                    .ifPresent(of -> of.requireLevel(FeatureLevels.LEVEL_5));
        }
        return opened;
    }

    /**
     * Finds the user for a name and password. These do not identify the database, and two databases may have the same
     * user and password. A guessable password is therefore accepted only if the database is unambiguous, or is part of
     * the name: {@code shop/bob}.
     */
    private Optional<Access> find(String name, Bytes password, Optional<Consistency> level) {
        String digest = AclUser.digestOf(password);
        int slash = name.indexOf('/');
        if (slash > 0) {
            Bytes user = Bytes.of(name.substring(slash + 1));
            String database = name.substring(0, slash);
            boolean isKnown = catalog.find(database).isPresent();
            return refreshes.lookUp(
                    digest,
                    isKnown ? DatabaseToken.idOf(password) : CatalogRefreshes.idInName(database),
                    () -> catalog.find(database)
                            .map(users::of)
                            .flatMap(of -> orNotLoaded(of, () -> lookUp(of, user, digest, level))));
        }
        return refreshes.lookUp(digest, claimedDatabase(password), () -> findByPassword(name, password, digest, level));
    }

    /** The managed database of which a token claims to be, if this node's catalog may be too old for it. */
    private OptionalInt claimedDatabase(Bytes token) {
        return RestToken.parse(token)
                .filter(made -> made.isOfCreatedDatabase()
                        && catalog.find(made.database).isEmpty())
                .map(made -> OptionalInt.of(made.database))
                .orElseGet(() -> DatabaseToken.idOf(token));
    }

    private Optional<Access> findByPassword(String name, Bytes password, String digest, Optional<Consistency> level) {
        Optional<Catalog.Login> issued = password.isEmpty() ? Optional.empty() : catalog.login(new AccessToken(digest));
        // Users paste any token of a managed database into a URL, where the name is "default" or missing.
        Optional<Access> byToken = issued.filter(login ->
                        login.user().name().equals(name) || (login.database().isManaged() && name.equals(User.DEFAULT)))
                .flatMap(login ->
                        lookUp(users.of(login.database()), Bytes.of(login.user().name()), digest, level));
        if (byToken.isPresent() || isIssued(issued, password)) {
            return byToken;
        }
        Optional<RestToken> made = RestToken.parse(password).filter(RestToken::isOfCreatedDatabase);
        if (made.isPresent()) {
            return made.filter(token -> name.equals(User.DEFAULT) || token.user.equals(Bytes.of(name)))
                    .flatMap(token -> findIn(token.database, token.user, token.digest, level));
        }
        Bytes user = Bytes.of(name);
        boolean isOnlyOne = catalog.configured().size() == 1;
        // A mistyped password for another database must not open one that needs no password.
        boolean needsPassword = !isOnlyOne && !password.isEmpty();
        return findConfigured(
                digest,
                isOnlyOne || password.length() >= STRONG_BYTES,
                of -> needsPassword ? byPassword(of, user, digest, level) : lookUp(of, user, digest, level));
    }

    /** Whether a secret is or was the token of one database, and so must not be tried on the others. */
    private static boolean isIssued(Optional<Catalog.Login> login, Bytes secret) {
        return login.filter(known -> known.database().isCreated()).isPresent()
                || DatabaseToken.idOf(secret).isPresent();
    }

    private static boolean hasPrefix(Bytes secret, String prefix) {
        return secret.length() >= prefix.length()
                && secret.slice(0, prefix.length()).equals(Bytes.of(prefix));
    }

    /**
     * The first access that a configured database grants.
     *
     * @param mayBeAny false to try only the anonymous database
     */
    private Optional<Access> findConfigured(
            String digest, boolean mayBeAny, Function<DatabaseUsers, Optional<Access>> attempt) {
        boolean areKnown = true;
        for (Database database : catalog.preloaded()) {
            DatabaseUsers of = users.of(database.id()).orElse(null);
            if (of == null) {
                continue;
            }
            // Read before the lookup: the users may become known in between, after the lookup saw the configured ones.
            areKnown &= of.current().isKnown();
            Optional<Access> access = mayBeAny || of.isOpen() ? attempt.apply(of) : Optional.empty();
            if (access.isPresent()) {
                return access;
            }
        }
        if (mayBeAny && catalog.preloaded().size() < catalog.configured().size()) {
            areKnown &= passwords.isComplete();
            for (int database : passwords.databasesWith(digest)) {
                Optional<Access> access = users.of(database).flatMap(of -> orNotLoaded(of, () -> attempt.apply(of)));
                if (access.isPresent()) {
                    return access;
                }
            }
        }
        if (!areKnown) {
            throw new CommandException(USERS_NOT_LOADED);
        }
        return Optional.empty();
    }

    /**
     * The user name that a client gave, if it is known to be one. Otherwise empty, because the argument may be a
     * misplaced password.
     */
    public String knownUser(Bytes given) {
        String named = given.toString();
        int plus = named.indexOf('+');
        String withoutLevel = plus < 0 ? named : named.substring(0, plus);
        int slash = withoutLevel.indexOf('/');
        String name = withoutLevel.substring(slash + 1);
        Bytes user = Bytes.of(name);
        Optional<Database> chosen = slash < 0 ? Optional.empty() : catalog.find(withoutLevel.substring(0, slash));
        boolean isKnown = name.equals(User.DEFAULT)
                || configuredNames.contains(name)
                || Stream.concat(chosen.stream(), catalog.preloaded().stream())
                        .flatMap(database -> users.find(database.id()).stream())
                        .anyMatch(of -> of.current().all().containsKey(user));
        return isKnown ? name : "";
    }

    /** Runs a lookup, and throws if it fails while the users are unknown, because the user may yet exist. */
    Optional<Access> orNotLoaded(DatabaseUsers of, Supplier<Optional<Access>> lookup) {
        // Read before the lookup, as in findConfigured.
        boolean areKnown = of.current().isKnown();
        Optional<Access> found = lookup.get();
        if (found.isEmpty() && !areKnown) {
            throw new CommandException(users.isPreloaded(of.id()) ? USERS_NOT_LOADED : RouterErrors.LOOKUP_PENDING);
        }
        return found;
    }

    /**
     * The access of the user with this password. A user without passwords is accepted only in the anonymous database.
     */
    private Optional<Access> lookUp(DatabaseUsers of, Bytes name, String digest, Optional<Consistency> level) {
        Access.Version version = of.version();
        DatabaseUsers.Snapshot now = of.current();
        Optional<Access> found = Optional.ofNullable(now.all().get(name))
                .filter(user ->
                        user.acceptsPassword(digest) && (!user.passwords().isEmpty() || of.isOpen()))
                // Checked after the version was read, so that a later removal outdates the access.
                .filter(_ -> catalog.find(of.id()).isPresent())
                .filter(_ -> !isRotatedUpstream(of, name.toString()))
                .map(_ -> access(version, digest, now, true, name, level));
        if (found.isPresent() && users.stalenessLimit().isExceededBy(of)) {
            throw new CommandException(StalenessLimit.EXCEEDED);
        }
        return found;
    }

    private static boolean isRotatedUpstream(DatabaseUsers of, String user) {
        return of.hasMissedRotation() && of.database().hasUser(user);
    }

    /**
     * Builds a user's access.
     *
     * @param version the version of the users, read before the lookup
     * @param digest the digest of the given password; empty if there was none
     * @param all the database's users, which include this one
     * @param mayBeUnverified false for a client that authenticated while the users were known
     */
    private Access access(
            Access.Version version,
            String digest,
            DatabaseUsers.Snapshot all,
            boolean mayBeUnverified,
            Bytes name,
            Optional<Consistency> level) {
        AclUser user = Objects.requireNonNull(all.all().get(name));
        Bytes rights = all.rightsOf(name);
        return new Access(
                name.toString(),
                all.database().id(),
                commands.permissionsOf(rights),
                rights,
                !all.isKnown(),
                mayBeUnverified && !all.isKnown(),
                user.createdIndex(),
                all.changed().version(),
                digest,
                version,
                level.or(() -> levelOf(user)),
                all.database(),
                false);
    }

    private static Optional<Consistency> levelOf(AclUser user) {
        return user.level().isEmpty() ? Optional.empty() : Optional.of(Consistency.parse(user.level()));
    }

    /**
     * The current form of an access after its database or the users changed. Empty if the database was removed, if the
     * user's token was rotated, if the user was deleted, even if the name was reused, or beyond the
     * {@link StalenessLimit}.
     */
    public Optional<Access> renewed(Access before) {
        DatabaseUsers of = users.find(before.databaseId()).orElse(null);
        if (of == null) {
            return Optional.empty();
        }
        Access.Version version = of.version();
        DatabaseUsers.Snapshot now = of.current();
        if (catalog.find(of.id()).isEmpty()
                || isRotated(before, now.database())
                || isRotatedUpstream(of, before.user())
                || users.stalenessLimit().isExceededBy(of)) {
            return Optional.empty();
        }
        Bytes name = Bytes.of(before.user());
        if (isPasswordReset(before, now, name)) {
            return Optional.empty();
        }
        // As in Redis, disabling a user does not affect its existing connections.
        return Optional.ofNullable(now.all().get(name))
                .filter(user ->
                        before.isUnverified() ? accepts(user, before.digest()) : user.createdIndex() == before.born())
                .map(_ -> access(version, before.digest(), now, before.isUnverified(), name, before.level()))
                .map(renewed -> limitedLike(before, renewed));
    }

    /** Limits an access to what changes nothing, whatever its user may do, and lets it list keys and jobs. */
    public Access forReadOnlyKey(Access access) {
        Bytes ceiling =
                DatabaseUsers.READ_ONLY_KEY.rights(Bytes.of(access.user())).encoded();
        List<Spec> granted = Stream.of("scan", "queue.info")
                .map(name -> commands.named(name).orElseThrow().spec())
                .toList();
        return access.forReadOnlyKey(access.permissions().limitedTo(commands.permissionsOf(ceiling), granted));
    }

    private Access limitedLike(Access before, Access now) {
        return before.isReadOnlyKey() ? forReadOnlyKey(now) : now;
    }

    /** Whether the user has another token now. Its other passwords may have been set by whoever had the old one. */
    private static boolean isRotated(Access before, Database now) {
        return !tokenOf(before.definition(), before.user()).equals(tokenOf(now, before.user()));
    }

    /**
     * Whether the client used a password from ACL SETUSER that a rotation has cleared. The database's group does that
     * after the record has changed, so the client may have logged in when the new token was already known.
     */
    private static boolean isPasswordReset(Access before, DatabaseUsers.Snapshot now, Bytes name) {
        AclUser user = now.all().get(name);
        return now.isKnown()
                && now.database().isManaged()
                && user != null
                && now.changed().find(name, Map.of()).isEmpty()
                && !accepts(user, before.digest());
    }

    private static Optional<AccessToken> tokenOf(Database database, String name) {
        return database.users().stream()
                .filter(user -> user.name().equals(name))
                .map(User::token)
                .findFirst();
    }

    /**
     * Authenticates by token alone: a configured or issued token that its user still has, the password of a configured
     * database's default user, or a token from {@link #restToken}. Throws CommandException if this node cannot decide
     * yet.
     */
    public Optional<Access> open(Bytes token) {
        if (token.isEmpty()) {
            return Optional.empty();
        }
        String digest = AclUser.digestOf(token);
        return refreshes.lookUp(digest, claimedDatabase(token), () -> findByToken(token, digest));
    }

    private Optional<Access> findByToken(Bytes token, String digest) {
        Optional<Catalog.Login> issued = catalog.login(new AccessToken(digest));
        Optional<Access> byToken = issued.flatMap(login ->
                byPassword(users.of(login.database()), Bytes.of(login.user().name()), digest, Optional.empty()));
        if (byToken.isPresent() || isIssued(issued, token)) {
            return byToken;
        }
        if (hasPrefix(token, TOKEN_PREFIX)) {
            return RestToken.parse(token)
                    .flatMap(made -> findIn(made.database, made.user, made.digest, Optional.empty()));
        }
        return catalog.configured().size() == 1 || token.length() >= STRONG_BYTES
                ? findConfigured(digest, true, of -> byPassword(of, AclUsers.DEFAULT, digest, Optional.empty()))
                : Optional.empty();
    }

    /** The contents of a token from {@link #restToken}. */
    private record RestToken(int database, Bytes user, String digest) {
        static Optional<RestToken> parse(Bytes token) {
            if (!hasPrefix(token, TOKEN_PREFIX)) {
                return Optional.empty();
            }
            try {
                ByteReader in = new ByteReader(
                        Bytes.of(Base64.getUrlDecoder().decode(token.toString().substring(TOKEN_PREFIX.length()))));
                return Optional.of(new RestToken((int) in.varint(), in.bytes(), AclUser.digestOf(in.bytes())));
            } catch (IllegalArgumentException | CorruptBytesException _) {
                // Some other password with the same prefix.
                return Optional.empty();
            }
        }

        boolean isOfCreatedDatabase() {
            return DatabaseIds.isCreated(database);
        }
    }

    /**
     * Authenticates again with the same user and password; empty if the password was revoked. Throws CommandException
     * like {@link #open(Bytes)}.
     */
    public Optional<Access> reopened(Access before) {
        Optional<Access> found = before.digest().isEmpty()
                ? openAs(before.databaseId(), before.user())
                        .filter(now -> now.digest().isEmpty())
                : findIn(before.databaseId(), Bytes.of(before.user()), before.digest(), Optional.empty());
        return found.filter(now -> !isRotated(before, now.definition())).map(now -> limitedLike(before, now));
    }

    /**
     * The access that a user's oldest password grants, for a caller who has proved in another way that it may act as
     * that user. Empty if nobody can log in as the user. Throws CommandException like {@link #open(Bytes)}.
     */
    public Optional<Access> openAs(int database, String user) {
        Bytes name = Bytes.of(user);
        return users.of(database)
                .flatMap(of -> orNotLoaded(
                        of,
                        () -> Optional.ofNullable(of.current().all().get(name))
                                .map(found -> found.passwords().isEmpty()
                                        ? ""
                                        : found.passwords().getFirst())
                                .flatMap(digest -> lookUp(of, name, digest, Optional.empty()))));
    }

    /** The access to a database, if it exists and has a user with this name and password. */
    private Optional<Access> findIn(int database, Bytes name, String digest, Optional<Consistency> level) {
        return users.of(database).flatMap(of -> orNotLoaded(of, () -> byPassword(of, name, digest, level)));
    }

    /**
     * The access of a user through one of its passwords. A revoked token stays invalid even if the user becomes nopass.
     */
    Optional<Access> byPassword(DatabaseUsers of, Bytes name, String digest, Optional<Consistency> level) {
        return of.current().has(name, digest) ? lookUp(of, name, digest, level) : Optional.empty();
    }

    /** Creates a user's REST token; empty if the password is wrong or the user does not exist. */
    public Optional<String> restToken(int database, Bytes user, Bytes password) {
        return users.of(database)
                .flatMap(of -> byPassword(of, user, AclUser.digestOf(password), Optional.empty()))
                .map(_ -> {
                    ByteWriter out = new ByteWriter(user.length() + password.length() + 8);
                    out.varint(database);
                    out.bytes(user);
                    out.bytes(password);
                    return TOKEN_PREFIX
                            + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toArray());
                });
    }

    /** Whether any user has a password; false only if the anonymous database is the only one and has none. */
    public boolean hasPasswords() {
        return catalog.size() != 1
                || catalog.anonymous()
                        .map(only -> users.of(only).current().all().values().stream()
                                .anyMatch(user -> !user.passwords().isEmpty()))
                        .orElse(true);
    }

    /** The access of an unauthenticated connection; empty if authentication is required. */
    public Optional<Access> anonymous() {
        return catalog.anonymous().map(users::of).flatMap(of -> {
            Access.Version version = of.version();
            DatabaseUsers.Snapshot now = of.current();
            return Optional.ofNullable(now.all().get(AclUsers.DEFAULT))
                    .filter(user -> accepts(user, ""))
                    .map(_ -> access(version, "", now, true, AclUsers.DEFAULT, Optional.empty()));
        });
    }

    /** Whether a client that authenticated against the configured users would still be accepted. */
    private static boolean accepts(AclUser user, String digest) {
        return digest.isEmpty() ? user.isOn() && user.isNoPass() : user.acceptsPassword(digest);
    }

    /**
     * Prepares an ACL command for replication. Passwords are replaced by digests, so that no log, replica or other node
     * sees them, and the configured users are attached. The consistency level is validated here, because replicas do
     * not know the levels.
     */
    public Args withoutPasswords(Spec command, Args line, int database) {
        List<Bytes> args = new ArrayList<>(line.bytesFrom(0));
        DatabaseUsers of = users.of(database).orElseThrow(() -> new CommandException(RouterErrors.NO_DATABASE));
        // In a command without rules, all arguments are user names, whatever they look like.
        boolean hasRules = command.has(Flag.SECRETS);
        if (hasRules
                && (args.get(2).toString().contains("+")
                        || args.get(2).toString().contains("/"))) {
            throw new CommandException(BAD_NAME);
        }
        for (int i = 3; i < args.size() && hasRules; i++) {
            Bytes word = args.get(i);
            if (word.isEmpty()) {
                continue;
            }
            Bytes rest = word.slice(1, word.length());
            if (word.at(0) == '>' || word.at(0) == '<') {
                args.set(i, Bytes.of((word.at(0) == '>' ? "#" : "!") + AclUser.digestOf(rest)));
            } else if (Casing.upper(word.toString()).startsWith(AclUser.LEVEL)) {
                checkLevel(word);
            } else if (word.isWord("NOPASS") && !of.isOpen()) {
                throw AclUser.refused(word, "clients of this database have to authenticate");
            }
        }
        Args prepared = Args.of(args);
        prepared.attach(of.configured());
        return prepared;
    }

    private static void checkLevel(Bytes rule) {
        String level = rule.toString().substring(AclUser.LEVEL.length());
        try {
            if (!level.isEmpty()) {
                var _ = Consistency.parse(level);
            }
        } catch (IllegalArgumentException unknown) {
            throw AclUser.refused(rule, String.valueOf(unknown.getMessage()));
        }
    }
}
