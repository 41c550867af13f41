// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meridian admin replay-lost}. */
@Command(
        name = "replay-lost",
        description = "Applies the writes that a failover lost and this node kept, each with its user's "
                + "permissions and its idempotency key.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Safe to repeat: it resumes where it stopped. Exits with 69 if writes have failed, are held back or are pending."
        })
final class ReplayCommand extends OperationCommand.Mutating {
    @Option(
            names = "--folder",
            paramLabel = "NAME",
            description = "Only this folder of the node's store/lost. A folder of store/kept is exported instead.")
    private @Nullable String folder;

    @Option(names = "--database", paramLabel = "NAME", description = "Only the writes of this database.")
    private @Nullable String database;

    @Option(
            names = "--include-watched",
            description = "Also replays transactions with WATCH, without their condition. Alias: --watched.")
    private boolean withWatched;

    @Option(names = "--watched", hidden = true)
    private boolean withWatchedByAlias;

    @Option(
            names = "--include-signed",
            description = "Also replays signed requests that the other side of a partition may have run too.")
    private boolean withSigned;

    @Option(
            names = "--include",
            paramLabel = "REASON[,REASON]",
            description = "Also replays the writes of one --database that are held back for these reasons: "
                    + "before-barrier, after-barrier, other-restore, rotated, revoked, moved, interrupted, "
                    + "after-pending, before-replayed, transaction, replayed-elsewhere, unknown-outcome. "
                    + "The last needs no --database.")
    private @Nullable String included;

    @Option(
            names = "--after-pipe",
            description = "Use after piping the .resp files: replays only the writes that they omit.")
    private boolean isAfterPipe;

    @Option(
            names = "--skip-refused",
            description = "Skips a write that is refused, for example for lack of memory, and continues.")
    private boolean skipsRefused;

    @Override
    List<Parameter> parameters() {
        List<Parameter> all = new ArrayList<>();
        all.add(new Parameter("run", UUID.randomUUID().toString()));
        if (folder != null) {
            all.add(new Parameter("folder", folder));
        }
        if (database != null) {
            all.add(new Parameter("database", database));
        }
        if (withWatched || withWatchedByAlias) {
            all.add(new Parameter("watched", ""));
        }
        if (withSigned) {
            all.add(new Parameter("signed", ""));
        }
        if (included != null) {
            all.add(new Parameter("include", included));
        }
        if (isAfterPipe) {
            all.add(new Parameter("after-pipe", ""));
        }
        if (skipsRefused) {
            all.add(new Parameter("skip-refused", ""));
        }
        return all;
    }
}
