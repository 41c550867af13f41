// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import io.meridian.engine.Casing;
import io.meridian.management.identity.TeamRole;
import io.meridian.metadata.AccessToken;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The identity provider, and who may sign in through it.
 *
 * @param name the provider's name on the console's button
 * @param clientSecret empty for a public client
 * @param authorities the CAs of the provider's certificate; empty for the JDK's
 * @param domains in lower case; each admits its verified addresses
 * @param teamInvitationsAdmit whether a team's invitation admits a person, as an operator's does
 */
public record SignInConfig(
        URI issuer,
        String name,
        String clientId,
        Optional<String> clientSecret,
        List<X509Certificate> authorities,
        List<String> scopes,
        String groupsClaim,
        List<String> domains,
        List<Group> groups,
        boolean teamInvitationsAdmit,
        Duration sessionLifetime) {
    private static final String GOOGLE = "accounts.google.com";
    private static final List<String> GMAIL = List.of("gmail.com", "googlemail.com");

    /** What the members of one of the provider's groups get, besides admission. */
    public record Group(String value, Optional<String> team, TeamRole role, Optional<OperatorRole> operatorRole) {}

    /** The roles that the console tells apart, the stronger one first. */
    public enum OperatorRole {
        ADMIN,
        READ
    }

    /** Whether requests to this URL may carry secrets: it uses TLS, or stays on this machine. */
    public static boolean isSafe(URI url) {
        String host = Objects.requireNonNullElse(url.getHost(), "");
        return "https".equals(url.getScheme())
                ? !host.isEmpty()
                : "http".equals(url.getScheme()) && host.matches("localhost|\\[::1]|127(\\.[0-9]+){3}");
    }

    /**
     * Whether a verified address may stand for its person.
     *
     * <p>Google also verifies the company address of a private account, and that account outlives the employment. Only
     * the claim {@code hd} shows that the company manages the account, so an address in one of the domains needs it.
     *
     * @param email in lower case
     * @param hostedDomain the ID token's claim {@code hd}
     */
    boolean trustsAddress(String email, Optional<String> hostedDomain) {
        String domain = email.substring(email.lastIndexOf('@') + 1);
        return !domains.contains(domain)
                || hostedDomain
                        .map(hosted -> domains.contains(Casing.lower(hosted)))
                        .orElse(!GOOGLE.equalsIgnoreCase(issuer.getHost()) || GMAIL.contains(domain));
    }

    /** Equal for configurations that admit the same people with the same rights. It reveals no secret. */
    public String fingerprint() {
        List<Object> rules = List.of(
                issuer,
                new TreeSet<>(scopes),
                groupsClaim,
                new TreeSet<>(domains),
                groups.stream().map(Group::toString).sorted().toList(),
                teamInvitationsAdmit,
                sessionLifetime);
        return AccessToken.of(rules.toString()).sha256().substring(0, 8);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "SignInConfig[" + issuer + "]";
    }
}
