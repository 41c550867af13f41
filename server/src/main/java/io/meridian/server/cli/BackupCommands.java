// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.control.backup.BackupReader;
import io.meridian.control.backup.GroupRows;
import io.meridian.control.operation.Outcome;
import io.meridian.server.cli.AdminClient.Parameter;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.schema.MemoryLimit;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.NodeDirectory;
import io.meridian.server.node.StartException;
import io.meridian.store.backup.RestorePoint;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The backup commands of {@code meridian admin}. Only {@code backup} needs a running node. */
final class BackupCommands {
    private BackupCommands() {}

    /** {@code meridian admin backup}. */
    @Command(
            name = "backup",
            description = "Takes an online backup of each group now.",
            mixinStandardHelpOptions = true,
            footer = {"", "The backup includes all writes acknowledged before it. Exits with 69 if a backup failed."})
    static final class Make extends OperationCommand.Mutating {
        @Option(names = "--group", paramLabel = "GROUP", description = "Only this group.")
        private @Nullable String group;

        @Override
        List<Parameter> parameters() {
            Parameter run = new Parameter("run", UUID.randomUUID().toString());
            return group == null ? List.of(run) : List.of(run, new Parameter("group", group));
        }
    }

    /** A command that reads the configured backup storage directly. */
    abstract static class OfflineCommand implements Callable<Integer> {
        @Spec
        CommandSpec spec = CommandSpec.create(); // replaced by picocli

        @Mixin
        private ConfigOption option = new ConfigOption();

        @Option(
                names = "--from-cluster",
                paramLabel = "NAME",
                description =
                        "The cluster that made the backups, if not the configured one. Required for a " + "restore.")
        private @Nullable String cluster;

        @Option(names = "--json", description = "Prints the result as JSON.")
        private boolean asJson;

        NodeConfig config() throws StartException {
            return option.load().config();
        }

        /** Runs the work, prints its outcome, and returns the exit status. */
        int execute(NodeConfig config, Function<BackupReader, Outcome> work) throws StartException {
            return print(outcome(config, work));
        }

        boolean showsProgress() {
            return true;
        }

        Outcome outcome(NodeConfig config, Function<BackupReader, Outcome> work) {
            ProgressLine progress = ProgressLine.of(spec.commandLine(), asJson);
            try {
                return BackupReader.with(
                        config.control(),
                        config.backup(),
                        Optional.ofNullable(cluster),
                        showsProgress() ? progress::show : (_, _, _) -> {},
                        work,
                        NodeClock.ofSystem());
            } finally {
                progress.clear();
            }
        }

        /** Returns the exit status. */
        int print(Outcome outcome) throws StartException {
            return OutcomePrinter.print(spec.commandLine(), outcome, asJson);
        }
    }

    /** {@code meridian admin backups}. */
    @Command(
            name = "backups",
            description = "Lists the backups and the time ranges that can be restored. Needs no running node.",
            mixinStandardHelpOptions = true)
    static final class Show extends OfflineCommand {
        @Override
        public Integer call() throws StartException {
            return execute(config(), BackupReader::list);
        }
    }

    /** Parses a time with its zone, in the format that {@code admin backups} prints. */
    static final class TimeConverter implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                return OffsetDateTime.parse(text).toInstant();
            } catch (DateTimeParseException _) {
                throw new TypeConversionException(
                        "'" + text + "' is not a time like 2026-12-24T18:30:00Z or 2026-12-24T19:30+01:00");
            }
        }
    }

    /** Parses an incarnation id, in the format that {@code admin backups} prints. */
    static final class IncarnationConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("\\p{XDigit}{16}")) {
                throw new TypeConversionException(
                        "'" + text + "' is not an incarnation: expected 16 hexadecimal digits");
            }
            return HexFormat.fromHexDigitsToLong(text);
        }
    }

    /** A command that recovers groups to a point in time. */
    abstract static class RecoveryCommand extends OfflineCommand {
        /** The tolerated skew between this machine's clock and the cluster's. */
        private static final Duration AHEAD_MAX = Duration.ofMinutes(1);

        @Option(
                names = "--time",
                paramLabel = "TIME",
                converter = TimeConverter.class,
                description = "Recover to this time, such as 2026-12-24T18:30:00Z. Without --time, --index and "
                        + "--backup: the latest state.")
        private @Nullable Instant time;

        @Option(names = "--index", paramLabel = "INDEX", description = "Recover to the state after this log entry.")
        private @Nullable Long index;

        @Option(
                names = "--backup",
                paramLabel = "ID",
                description = "Recover this backup; with --time or --index, start from this backup.")
        private @Nullable String backup;

        @Option(names = "--group", paramLabel = "GROUP", description = "Only this group, by its name in the backup.")
        private @Nullable String group;

        @Option(
                names = "--incarnation",
                paramLabel = "ID",
                converter = IncarnationConverter.class,
                description = "If the cluster was bootstrapped more than once: the incarnation to use, of "
                        + "the cluster or of one group, as listed by 'admin backups'. May be repeated.")
        private List<Long> incarnations = new ArrayList<>();

        @Option(
                names = "--scratch",
                paramLabel = "FOLDER",
                description = "Where a check or a dry run writes its temporary files, which take up to twice the size "
                        + "of the largest group's keys and values. Default: the system's temporary folder.")
        private @Nullable Path scratch;

        BackupReader.Resources resources(NodeConfig config) {
            long heapBytes = Runtime.getRuntime().maxMemory();
            long limit = config.limits().maxMemory().bytesOf(heapBytes);
            long limitMax = heapBytes / 100 * MemoryLimit.PERCENT_MAX;
            if (limit > limitMax) {
                spec.commandLine()
                        .getErr()
                        .println("warning: the heap of " + heapBytes + " bytes is too small for limits.maxmemory: "
                                + "give this command the node's -Xmx in MERIDIAN_JAVA_OPTS");
            }
            return new BackupReader.Resources(
                    Math.min(limit, limitMax),
                    scratch != null
                            ? scratch
                            : BackupReader.Resources.byDefault().scratch());
        }

        /** Like {@link #execute}, for work that keeps nothing: it gets a {@link ScratchFolder}. */
        int rehearse(
                NodeConfig config,
                BackupReader.Resources resources,
                BiFunction<BackupReader, BackupReader.Resources, Outcome> work)
                throws StartException {
            try (ScratchFolder folder =
                    ScratchFolder.in(resources.scratch(), spec.commandLine().getErr())) {
                BackupReader.Resources own = new BackupReader.Resources(resources.nodeBytesMax(), folder.path());
                return execute(config, reader -> work.apply(reader, own));
            }
        }

        BackupReader.Selection selection(Optional<String> region) {
            if (time != null && index != null) {
                throw new ParameterException(spec.commandLine(), "give --time or --index, not both");
            }
            if (time != null && time.isAfter(Instant.now().plus(AHEAD_MAX))) {
                spec.commandLine()
                        .getErr()
                        .println("warning: " + time
                                + " is in the future, so the latest state is used: is its time zone " + "correct?");
            }
            RestorePoint goal = new RestorePoint(
                    Optional.ofNullable(backup),
                    index == null ? OptionalLong.empty() : OptionalLong.of(index),
                    Optional.ofNullable(time),
                    Set.copyOf(incarnations));
            return new BackupReader.Selection(goal, Optional.ofNullable(group), region);
        }
    }

    /** {@code meridian admin check-backup}. */
    @Command(
            name = "check-backup",
            description = "Restores every group into a temporary folder, and keeps nothing.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Give it the heap of a node, as for a restore. Exits with 65 if something is corrupt or "
                        + "missing, and with 69 if it could not be read."
            })
    static final class Check extends RecoveryCommand {
        @Option(
                names = "--supervised",
                hidden = true,
                description = "Prints only failures, and exits when standard input is closed")
        private boolean isSupervised;

        /** A restore drill would take the lines for failures, because both start with the group. */
        @Override
        boolean showsProgress() {
            return !isSupervised;
        }

        /** Keeps a restore drill from outliving a node that is killed. */
        private static void exitWithInput() {
            try {
                var _ = System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // A broken pipe means the same as its end.
            }
            Runtime.getRuntime().halt(ExitCode.UNAVAILABLE);
        }

        @Override
        public Integer call() throws StartException {
            if (isSupervised) {
                Thread.ofPlatform().daemon().name("supervisor").start(Check::exitWithInput);
            }
            BackupReader.Selection selection = selection(Optional.empty());
            NodeConfig config = config();
            BackupReader.Resources resources = resources(config);
            return rehearse(config, resources, (reader, own) -> {
                Outcome outcome = reader.check(selection, own);
                return isSupervised ? GroupRows.onlyFailures(outcome) : outcome;
            });
        }
    }

    /** {@code meridian admin restore}. */
    @Command(
            name = "restore",
            description = "Restores a region's data into the empty data directory of a stopped node.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Run it with the same time or index for each node of the region, then start them. It "
                        + "overwrites nothing, and the new cluster needs a new name. Exits with 65 if "
                        + "something is corrupt or missing, and with 69 if it is refused."
            })
    static final class Restore extends RecoveryCommand {
        @Option(
                names = "--from-region",
                paramLabel = "NAME",
                description = "The name of the node's region in the backup, if it was different.")
        private @Nullable String region;

        @Option(names = "--dry-run", description = "Only shows what would be done, or why it would be refused.")
        private boolean isDryRun;

        @Override
        public Integer call() throws StartException, IOException {
            BackupReader.Selection selection = selection(Optional.ofNullable(region));
            NodeConfig config = config();
            Outcome name = outcome(config, BackupReader::checkName);
            if (name.state() != Outcome.State.DONE) {
                return print(name);
            }
            Path store = config.data().resolve("store");
            BackupReader.Resources resources = resources(config);
            if (isDryRun) {
                return rehearse(config, resources, (reader, own) -> reader.restore(selection, store, true, own));
            }
            try (NodeDirectory _ = NodeDirectory.open(config)) {
                return execute(config, reader -> reader.restore(selection, store, false, resources));
            }
        }
    }
}
