// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.setup;

import io.meridian.server.config.SignInSettings;
import io.meridian.server.config.schema.SettingType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The OpenID Connect provider that {@code meridian init} configures. The constructor throws
 * {@link IllegalArgumentException} with a message for the operator.
 *
 * @param clientSecret a public client has none
 * @param domains separated by commas; without them, only invited people are admitted
 */
public record SignInSpec(String issuer, String clientId, Optional<String> clientSecret, Optional<String> domains) {
    /** The names that {@link #settings} may have. */
    static final List<String> SETTINGS = List.of("issuer", "client-id", "client-secret-file", "domains");

    public SignInSpec {
        requireIssuer(issuer);
        requireClientId(clientId);
        domains.ifPresent(SignInSpec::requireDomains);
        clientSecret.ifPresent(SignInSpec::requireSecret);
    }

    public static void requireSecret(String text) {
        if (!SettingType.WORD.accepts(text)) {
            throw new IllegalArgumentException("the file with the client secret must hold exactly one word");
        }
    }

    public static void requireIssuer(String text) {
        require(SignInSettings.ISSUER_URL, text, "an issuer");
    }

    public static void requireClientId(String text) {
        require(SettingType.WORD, text, "a client id");
    }

    public static void requireDomains(String text) {
        require(SignInSettings.DOMAIN_LIST, text, "a list of domains");
    }

    private static void require(SettingType<?> type, String text, String what) {
        if (!type.accepts(text)) {
            throw new IllegalArgumentException("'" + text + "' is not " + what + ": expected " + type.expected());
        }
    }

    /** The settings under {@code management.sign-in}, in order, for a node that has its secrets in this folder. */
    Map<String, String> settings(String secrets) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("issuer", issuer);
        settings.put("client-id", clientId);
        clientSecret.ifPresent(_ -> settings.put("client-secret-file", secrets + "/" + SetupFolder.CLIENT_SECRET));
        domains.ifPresent(text ->
                settings.put("domains", String.join(", ", text.strip().split("\\s*,\\s*", -1))));
        return settings;
    }

    @Override
    public String toString() {
        return clientId + " at " + issuer;
    }
}
