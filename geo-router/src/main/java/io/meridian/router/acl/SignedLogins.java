// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.metadata.Catalog;
import io.meridian.router.common.Access;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Hands out users' signing keys, and decides which user has made a signature. Safe for any thread. */
public final class SignedLogins {
    private static final Reply.Failure NO_SIGNATURES =
            new Reply.Failure("ERR signed requests are not available: this node has no management.token-key");

    /** Each of a user's passwords has its own signing key, and a signature is checked against the newest ones. */
    private static final int SIGNING_KEYS_MAX = 8;

    private static final Reply.Failure CANNOT_SIGN = new Reply.Failure("ERR only the newest " + SIGNING_KEYS_MAX
            + " passwords of a user with a name in printable ASCII have signing keys");

    private final Credentials credentials;
    private final Catalog catalog;
    private final ActiveUsers users;
    private final CatalogRefreshes refreshes;
    private volatile Optional<SigningKeys> signingKeys = Optional.empty();

    SignedLogins(Credentials credentials, Catalog catalog, ActiveUsers users, CatalogRefreshes refreshes) {
        this.credentials = credentials;
        this.catalog = catalog;
        this.users = users;
        this.refreshes = refreshes;
    }

    /** Enables signed requests. Call this before clients connect. */
    public void enable(SigningKeys keys) {
        signingKeys = Optional.of(keys);
    }

    /** Empty if this node has no secret from which to derive them. */
    public Optional<SigningKeys> signingKeys() {
        return signingKeys;
    }

    /** A user's signing key; empty if the password is wrong or the user does not exist. */
    public Optional<SigningKey> signingKey(int database, Bytes user, Bytes password) {
        SigningKeys keys = signingKeys.orElseThrow(() -> new CommandException(NO_SIGNATURES));
        String digest = AclUser.digestOf(password);
        return users.of(database)
                .flatMap(of -> credentials
                        .byPassword(of, user, digest, Optional.empty())
                        .map(access -> {
                            if (!signingDigests(of, user).contains(digest)
                                    || !access.user().chars().allMatch(c -> c >= ' ' && c < 127)) {
                                throw new CommandException(CANNOT_SIGN);
                            }
                            return keys.of(database, access.database(), access.user(), digest);
                        }));
    }

    /**
     * Authenticates by a signature. Throws CommandException like {@link Credentials#open(Bytes)}.
     *
     * @param keyId {@code database/user}
     * @param hasSigned whether the signature was made with this key
     */
    public Optional<Access> open(String keyId, Predicate<SigningKey> hasSigned) {
        int slash = keyId.indexOf('/');
        SigningKeys keys = signingKeys.orElse(null);
        if (slash < 0 || keys == null) {
            return Optional.empty();
        }
        String database = keyId.substring(0, slash);
        OptionalInt managed = catalog.find(database)
                .map(known -> known.isManaged() ? OptionalInt.of(known.id()) : OptionalInt.empty())
                .orElseGet(() -> CatalogRefreshes.idInName(database));
        return refreshes.lookUp(
                database, managed, () -> findSigner(keys, database, keyId.substring(slash + 1), hasSigned));
    }

    private Optional<Access> findSigner(
            SigningKeys keys, String database, String name, Predicate<SigningKey> hasSigned) {
        Bytes user = Bytes.of(name);
        return catalog.find(database)
                .map(users::of)
                .flatMap(of -> credentials.orNotLoaded(
                        of,
                        () -> signingDigests(of, user).stream()
                                .filter(digest -> hasSigned.test(keys.of(of.id(), database, name, digest)))
                                .findFirst()
                                .flatMap(digest -> credentials.byPassword(of, user, digest, Optional.empty()))));
    }

    private static List<String> signingDigests(DatabaseUsers of, Bytes name) {
        AclUser user = of.current().all().get(name);
        return user == null
                ? List.of()
                : user.passwords().reversed().stream().limit(SIGNING_KEYS_MAX).toList();
    }
}
