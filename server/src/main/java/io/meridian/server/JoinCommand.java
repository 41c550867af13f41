// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.cli.JoinTokenCommand;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.server.setup.JoinToken;
import io.meridian.server.setup.SetupFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code meridian join}. */
@Command(
        name = "join",
        description = "Fetches a new node's files with a join token, and runs that node.",
        mixinStandardHelpOptions = true,
        footer = {"", "Later, start it with 'meridian server --config NODE/node.yaml'."})
final class JoinCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Parameters(index = "0", paramLabel = "TOKEN", description = "From 'meridian join-token'.")
    private String text = "";

    @Option(names = "--out", paramLabel = "FOLDER", description = "The folder to create (default: the node's name).")
    private @Nullable Path out;

    @Option(names = "--no-start", description = "Only writes the files, for systemd or Compose.")
    private boolean isOnlyWriting;

    @Override
    public Integer call() throws StartException, InterruptedException {
        Path config;
        try {
            JoinToken token = JoinToken.parse(text.strip());
            Path folder = out == null ? Path.of(token.node()) : out;
            config = folder.resolve(SetupFolder.CONFIG);
            if (Files.exists(config)) {
                throw new StartException(
                        ExitCode.CONFIG,
                        config + " exists: start that node with 'meridian server --config', or choose another --out");
            }
            JoinTokenCommand.claim(token, folder);
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), String.valueOf(invalid.getMessage()), invalid);
        }
        spec.commandLine().getOut().println("Wrote " + config + ".");
        spec.commandLine().getOut().flush();
        return isOnlyWriting
                ? ExitCode.OK
                : ServerCommand.fastPath("server", "--config", config.toString())
                        .orElseThrow()
                        .call();
    }
}
