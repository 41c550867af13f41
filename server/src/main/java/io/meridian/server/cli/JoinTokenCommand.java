// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Node;
import io.meridian.server.node.StartException;
import io.meridian.server.setup.JoinToken;
import io.meridian.server.setup.SetupFolder;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code meridian join-token}, and the requests of both ends of a token. */
@Command(
        name = "join-token",
        description = "Prints a short-lived token with which a new machine joins a running cluster.",
        mixinStandardHelpOptions = true,
        footer = {"", "The token works once, within 15 minutes. Whoever uses it gets the cluster's secrets and data."})
public final class JoinTokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Parameters(index = "0", paramLabel = "NODE", description = "The new node's name.")
    private String node = "";

    @Option(
            names = "--host",
            required = true,
            paramLabel = "HOST",
            description = "The new machine's host name or address.")
    private String host = "";

    @Option(names = "--region", paramLabel = "NAME", description = "Its region, if the cluster has several.")
    private @Nullable String region;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description = "The folder that 'meridian init' wrote (default: main).")
    private Path root = Path.of("main");

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "A console port that both machines reach (default: the first region's).")
    private @Nullable String url;

    JoinTokenCommand() {}

    @Override
    public Integer call() throws StartException, InterruptedException {
        SetupFolder folder = new SetupFolder(root);
        try {
            String joined = folder.writeJoiningNode(node, Optional.ofNullable(region), host)
                    .region();
            Path files = root.resolve(node);
            // It would otherwise fail on the new machine, and use up the token.
            var _ = Node.certificates(ConfigLoader.load(files.resolve(SetupFolder.CONFIG), Map.of())
                    .config());
            JoinToken token = JoinToken.random(
                    node,
                    url == null ? folder.consoleUrl() : url.replaceFirst("/+$", ""),
                    Files.readString(folder.authority()));
            try (ApiClient api =
                    clientFor(token, Files.readString(folder.operatorToken()).strip())) {
                var _ = api.send("POST", "/v2/join-bundle", bodyOf(token).put("ciphertext", token.pack(files)));
            }
            spec.commandLine()
                    .getErr()
                    .println("To add " + node + " to region " + joined + ", run this on " + host
                            + " within 15 minutes: meridian join TOKEN");
            spec.commandLine().getErr().flush();
            spec.commandLine().getOut().println(token.text());
            spec.commandLine().getOut().flush();
            return ExitCode.OK;
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(
                    spec.commandLine(), Terminal.printable(String.valueOf(invalid.getMessage())), invalid);
        } catch (ConfigException invalid) {
            throw ConfigOption.refusal(invalid);
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileErrors.text(failed), failed);
        }
    }

    /** Uses up a token, and writes its node's files into a folder. */
    public static void claim(JoinToken token, Path folder) throws StartException, InterruptedException {
        try (ApiClient api = clientFor(token, "none")) {
            // First, so that a folder that cannot be written does not use up the token.
            Files.delete(Files.createTempFile(SetupFolder.createPrivateFolder(folder), ".", ".tmp"));
            token.unpack(
                    api.send("POST", "/v2/join-bundle/claim", bodyOf(token))
                            .path("ciphertext")
                            .asText(),
                    folder);
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileErrors.text(failed), failed);
        }
    }

    private static ObjectNode bodyOf(JoinToken token) {
        return JsonNodeFactory.instance.objectNode().put("id", token.id());
    }

    /** It trusts the public CAs too, because the console port may have a certificate from one. */
    private static ApiClient clientFor(JoinToken token, String key) throws StartException {
        if (!token.url().matches("https://[^/@?#\\s]+(/[^?#\\s]*)?")) {
            throw new IllegalArgumentException("the console's URL must be like https://10.0.0.1:8000");
        }
        return new ApiClient(
                URI.create(token.url()),
                "Bearer " + key,
                true,
                Optional.of(PortOptions.alsoTrusting(token.authority())));
    }
}
