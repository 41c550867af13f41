// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a management API, its TLS settings and the credentials. */
final class ApiOptions {
    private static final String DEMO_URL = "http://127.0.0.1:" + DemoAccount.PORT;
    private static final Pattern ORIGIN = Pattern.compile("https?://[^/@?#]+(/[^?#]*)?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|\\[::1]|127(\\.[0-9]+){3}");
    private static final Pattern KEY = Pattern.compile("[ -~]+");

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The management API (default: MERIDIAN_API_URL, or the demo's, " + DEMO_URL + ").")
    private @Nullable String url;

    @Option(
            names = {"--account", "--email"},
            paramLabel = "NAME",
            description =
                    "The account or operator (default: MERIDIAN_ACCOUNT or UPSTASH_EMAIL). The key alone suffices.")
    private @Nullable String account;

    @Option(
            names = "--api-key",
            paramLabel = "KEY",
            description = "An API key or an operator's token (default: MERIDIAN_API_KEY or UPSTASH_API_KEY; on this "
                    + "machine, the demo's). Other users of this machine can see it on the command line.")
    private @Nullable String key;

    @Option(names = "--api-key-file", paramLabel = "FILE", description = "A file that holds that key.")
    private @Nullable Path keyFile;

    @Option(names = "--cacert", paramLabel = "FILE", description = "Trusts the CA certificates in this file.")
    private @Nullable Path authorities;

    ApiClient open(Map<String, String> environment) throws StartException {
        URI base = base(environment);
        Optional<SSLContext> tls = base.getScheme().equals("https")
                ? Optional.of(PortOptions.trusting(Optional.ofNullable(authorities)))
                : Optional.empty();
        boolean isKeyGiven = key != null
                || keyFile != null
                || variable(environment, "MERIDIAN_API_KEY")
                        .or(() -> variable(environment, "UPSTASH_API_KEY"))
                        .isPresent();
        return new ApiClient(base, authorization(environment, base), isKeyGiven, tls);
    }

    private URI base(Map<String, String> environment) throws StartException {
        String text = Optional.ofNullable(url)
                .or(() -> variable(environment, "MERIDIAN_API_URL"))
                .orElse(DEMO_URL);
        try {
            URI base = new URI(text.replaceFirst("/+$", ""));
            if (ORIGIN.matcher(text).matches() && base.getHost() != null && base.getPort() <= 65_535) {
                return base;
            }
        } catch (URISyntaxException _) {
            // Reported below, without the text, which may contain credentials.
        }
        throw new StartException(
                ExitCode.CONFIG, "the API's URL must be like https://console.example.com, without credentials");
    }

    /** A name from the environment is used only with the key that is set beside it. */
    private String authorization(Map<String, String> environment, URI base) throws StartException {
        Optional<String> own = givenKey().or(() -> variable(environment, "MERIDIAN_API_KEY"));
        Optional<String> secret = own.or(() -> variable(environment, "UPSTASH_API_KEY"));
        if (secret.isEmpty() && !LOOPBACK.matcher(base.getHost()).matches()) {
            throw new StartException(ExitCode.CONFIG, ApiClient.KEY_REQUIRED);
        }
        if (secret.filter(text -> !KEY.matcher(text).matches()).isPresent()) {
            throw new StartException(ExitCode.CONFIG, "an API key must be one line of printable ASCII");
        }
        Optional<String> name = Optional.ofNullable(account);
        if (key == null && keyFile == null && secret.isPresent()) {
            name = name.or(() -> variable(environment, own.isPresent() ? "MERIDIAN_ACCOUNT" : "UPSTASH_EMAIL"));
        }
        String text = secret.orElse(DemoAccount.KEY);
        return name.map(user -> "Basic "
                        + Base64.getEncoder().encodeToString((user + ":" + text).getBytes(StandardCharsets.UTF_8)))
                .orElse("Bearer " + text);
    }

    private Optional<String> givenKey() throws StartException {
        if (key != null && keyFile != null) {
            throw new StartException(ExitCode.CONFIG, "give --api-key or --api-key-file, not both");
        }
        try {
            return keyFile == null
                    ? Optional.ofNullable(key)
                    : Optional.of(Files.readString(keyFile).strip());
        } catch (IOException failed) {
            throw new StartException(ExitCode.CONFIG, "the API key cannot be read: " + FileErrors.text(failed), failed);
        }
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
}
