// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.router.acl.SaslLogins;
import io.meridian.router.acl.ScramDerivations;
import io.meridian.router.common.ClientContext;
import io.meridian.router.route.Routing;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Attaches the SCRAM keys of its passwords to a session's ACL SETUSER. Deriving them takes too long for the event loop,
 * so the command waits. Confined to the event loop.
 *
 * <p>Limit (kafka): Derivations of SCRAM keys for {@code ACL SETUSER} | One at a time per node; databases take turns |
 * The command waits
 */
public final class NewPasswords {
    private static final int USER = 2;
    private static final int FIRST_RULE = 3;

    private final ClientContext client;
    private final Routing routing;
    private final Login login;
    private final SaslLogins sasl;
    // The keys for the latest command with passwords, which may be offered several times.
    private Bytes user = Bytes.EMPTY;
    private Set<String> digests = Set.of();
    private CompletableFuture<Map<String, Bytes>> keys = CompletableFuture.completedFuture(Map.of());

    public NewPasswords(SessionParts parts, Login login, SaslLogins sasl) {
        this.client = parts.client();
        this.routing = parts.routing();
        this.login = login;
        this.sasl = sasl;
    }

    /**
     * Returns false if the command must wait for its keys. Backpressure is then released when they are ready.
     *
     * @param line the command as the client sent it
     * @param prepared the result of {@link Login#prepared}, which gets the keys
     */
    public boolean tryAttachKeys(Spec command, Args line, Args prepared) {
        if (!command.has(Flag.NEEDS_CONFIGURED_USERS) || !command.has(Flag.SECRETS)) {
            return true;
        }
        Map<String, Bytes> passwords = passwordsIn(line);
        ScramDerivations derivations = sasl.derivations().orElse(null);
        if (derivations == null
                || passwords.isEmpty()
                || routing.layout().main().view().featureLevel() < FeatureLevels.LEVEL_3) {
            return true;
        }
        if (!keys.isDone()) {
            return false;
        }
        if (!digests.equals(passwords.keySet()) || !user.equals(line.bytesAt(USER))) {
            user = line.bytesAt(USER).copy();
            digests = Set.copyOf(passwords.keySet());
            keys = derivations.derive(login.databaseId(), passwords, sasl.saltForNewPassword(login.databaseId(), user));
            var _ = keys.whenComplete((_, _) -> client.loop().run(client.backpressure()::releaseIfAllAnswered));
            return false;
        }
        prepared.attach(AclUsers.withScramKeys(prepared.attached(), keys.join()));
        return true;
    }

    /** The last passwords that the rules add, by digest. */
    private static Map<String, Bytes> passwordsIn(Args line) {
        Map<String, Bytes> passwords = new HashMap<>();
        for (int at = line.count() - 1; at >= FIRST_RULE && passwords.size() < AclUser.SCRAM_PASSWORDS_MAX; at--) {
            Bytes rule = line.bytesAt(at);
            if (rule.length() > 1 && rule.at(0) == '>') {
                Bytes password = rule.slice(1, rule.length()).copy();
                passwords.put(AclUser.digestOf(password), password);
            }
        }
        return passwords;
    }
}
