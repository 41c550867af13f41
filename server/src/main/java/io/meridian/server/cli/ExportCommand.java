// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.control.migration.Exports;
import io.meridian.control.migration.FollowingExport;
import io.meridian.control.migration.RdbOutput;
import io.meridian.control.migration.RedisAddress.Pems;
import io.meridian.control.migration.RedisDeployment;
import io.meridian.control.operation.Outcome;
import io.meridian.server.cli.AdminClient.Parameter;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code meridian admin export}. */
@Command(
        name = "export",
        description = "Exports a consistent snapshot of each of a database's groups to an RDB file that Redis can "
                + "load, or keeps a running Redis up to date.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The cluster stays online. The file appears under its name once it is complete. Exits "
                    + "with 69 if the node aborts the export, or lags too far to guarantee that the file has "
                    + "all writes.",
            "With --follow, the command prints its lag every second. Once the clients have stopped writing, Ctrl-C or "
                    + "SIGTERM starts the cutover: it exits with 0 only if the Redis has every write. It exits with 65 "
                    + "if the Redis refuses or evicts a key, or another client writes to it. @FILE reads arguments "
                    + "from a file, which hides passwords from other users."
        })
final class ExportCommand extends OperationCommand.Mutating {
    private static final long PAUSE_MILLIS = 50;
    private static final String WAITS =
            "waiting for the node, which may be saving a snapshot or running another export";

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The file to write, on this machine.")
    private @Nullable Path path;

    @Option(
            names = "--follow",
            paramLabel = "URL",
            description = "Instead of a file: the Redis to keep up to date, as redis://[[USER]:PASSWORD@]HOST[:PORT], "
                    + "or with TLS or sentinels as for import.")
    private @Nullable String url;

    @Option(
            names = "--standby",
            paramLabel = "HOST:PORT",
            converter = PortOptions.Address.Reader.class,
            description = "The admin port of another node with a replica, for --follow to use if the first one fails. "
                    + "May be repeated.")
    private List<PortOptions.Address> standbys = new ArrayList<>();

    @Option(
            names = "--cutover-seconds",
            paramLabel = "N",
            description = "How long the Redis may take to catch up after the signal (default: ${DEFAULT-VALUE}).")
    private int cutoverSeconds = 25;

    @Option(names = "--redis-cacert", paramLabel = "FILE", description = "CA certificates for verifying the Redis.")
    private @Nullable Path authorities;

    @Option(names = "--redis-cert", paramLabel = "FILE", description = "Client certificate for the Redis.")
    private @Nullable Path certificate;

    @Option(names = "--redis-key", paramLabel = "FILE", description = "Private key of that certificate.")
    private @Nullable Path key;

    @Option(
            names = "--sentinel-login",
            paramLabel = "[USER]:PASSWORD",
            description = "The login of the sentinels, if they need one. The URL has that of the master.")
    private @Nullable String sentinelLogin;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "The database to export, if the cluster has several.")
    private @Nullable String database;

    @Option(
            names = "--replace",
            description =
                    "Overwrites an existing file, or the keys and functions of the Redis. The latter needs --save "
                            + "or --accept-loss.")
    private boolean replaces;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description =
                    "A new RDB file, to which the keys and functions of the Redis are saved before they are replaced.")
    private @Nullable Path saved;

    @Option(names = "--accept-loss", description = "Replaces the keys and functions of the Redis without saving them.")
    private boolean acceptsLoss;

    private final String run = UUID.randomUUID().toString();

    @Override
    List<Parameter> parameters() {
        List<Parameter> all = new ArrayList<>(List.of(new Parameter("run", run)));
        if (database != null) {
            all.add(new Parameter("database", database));
        }
        return all;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        if (url != null && path == null) {
            return follow(url);
        }
        boolean hasFollowOption = Stream.of(
                        "--follow",
                        "--save",
                        "--accept-loss",
                        "--standby",
                        "--cutover-seconds",
                        "--redis-cacert",
                        "--redis-cert",
                        "--redis-key",
                        "--sentinel-login")
                .anyMatch(spec().commandLine().getParseResult()::hasMatchedOption);
        if (path == null || hasFollowOption) {
            throw new ParameterException(spec().commandLine(), "give either a FILE, or --follow=URL with its options");
        }
        return write(path);
    }

    private int follow(String redis) throws StartException, InterruptedException {
        if (replaces ? acceptsLoss == (saved != null) : acceptsLoss || saved != null) {
            throw new ParameterException(
                    spec().commandLine(),
                    "the Redis may have the last copy of its keys: give --replace together with either --save=FILE or --accept-loss");
        }
        if (saved != null && Files.exists(saved)) {
            // It may be from an earlier attempt, which has since overwritten the Redis.
            throw new StartException(ExitCode.IO, saved + " already exists: keep it, and name another file");
        }
        List<AdminClient> ports = new ArrayList<>();
        try {
            ports.add(port());
            for (PortOptions.Address standby : standbys) {
                ports.add(port(standby));
            }
            FollowingExport export = exportTo(redis, ports);
            if (!isDryRun()) {
                return Cutover.run(export::finish, () -> print(export.run()));
            }
            Optional<Outcome> refusal = export.refusal();
            return refusal.isPresent() ? print(refusal.get()) : execute(ports.getFirst(), parameters(), true);
        } finally {
            ports.forEach(AdminClient::close);
        }
    }

    private FollowingExport exportTo(String redis, List<AdminClient> ports) {
        try {
            if (cutoverSeconds < 1) {
                throw new IllegalArgumentException("--cutover-seconds must be positive");
            }
            Pems pems = new Pems(
                    Optional.ofNullable(authorities), Optional.ofNullable(certificate), Optional.ofNullable(key));
            FollowingExport.Plan plan = new FollowingExport.Plan(
                    ports.stream()
                            .<FollowingExport.Node>map(port -> asked -> changes(port, asked))
                            .toList(),
                    RedisDeployment.parse(redis, pems, Optional.ofNullable(sentinelLogin)),
                    replaces,
                    Optional.ofNullable(saved),
                    Duration.ofSeconds(cutoverSeconds));
            return new FollowingExport(plan, progressLine()::show, NodeClock.ofSystem());
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(spec().commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private Outcome changes(AdminClient port, Map<String, String> asked) {
        List<Parameter> all = new ArrayList<>();
        asked.forEach((name, value) -> all.add(new Parameter(name, value)));
        if (database != null) {
            all.add(new Parameter("database", database));
        }
        try {
            HttpResponse<String> answer = port.send(Exports.CHANGES, all);
            return new Outcome(stateOf(answer), answer.body().strip());
        } catch (StartException failed) {
            return Outcome.refused(String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.refused("the command was interrupted");
        }
    }

    private int write(Path path) throws StartException, InterruptedException {
        if (!replaces && Files.exists(path)) {
            throw new StartException(ExitCode.IO, path + " already exists: use --replace to overwrite it");
        }
        try (AdminClient port = port()) {
            if (!isDryRun()) {
                fetch(port, path);
            }
            return execute(port, parameters(), isDryRun());
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, path + " cannot be written: " + FileErrors.text(failed), failed);
        }
    }

    private void fetch(AdminClient port, Path path) throws IOException, StartException, InterruptedException {
        try (RdbOutput file = new RdbOutput(path)) {
            file.finish(fetchChunks(port, file.body()));
        }
    }

    /** Writes everything after the file's header, and returns the header. */
    private byte[] fetchChunks(AdminClient port, OutputStream out)
            throws IOException, StartException, InterruptedException {
        ProgressLine progress = progressLine();
        try {
            long number = 0;
            while (true) {
                List<Parameter> asked = new ArrayList<>(parameters());
                asked.add(new Parameter("piece", Long.toString(number)));
                HttpResponse<String> answer = port.send(Exports.CHUNK, asked);
                String text = answer.body().strip();
                Optional<byte[]> chunk = Exports.bytesOf(text);
                if (answer.statusCode() == 200 && chunk.isPresent()) {
                    return chunk.get();
                }
                if (answer.statusCode() != 202) {
                    throw new StartException(ExitCode.UNAVAILABLE, text);
                }
                if (chunk.isPresent()) {
                    out.write(chunk.get());
                    number++;
                    showProgress(progress, "exporting the keys", answer);
                } else if (number == 0 || !text.isEmpty()) {
                    progress.show(text.isEmpty() ? WAITS : text, 0, 0);
                    Thread.sleep(PAUSE_MILLIS); // polls: the node does not signal when it is ready
                }
            }
        } finally {
            progress.clear();
        }
    }
}
