// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.ControlException;
import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.operation.BackgroundRuns;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.lost.LostFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code replay-lost} operation: applies each lost write that this node has kept, exactly once. */
public final class ReplayOperation implements Operation, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayOperation.class);

    private static final int DATABASE_LINES_MAX = 50;

    private final Path store;
    private final Catalog catalog;
    private final Router router;
    private final SurvivingHistory history;
    private final BackgroundRuns runs = new BackgroundRuns("a replay");
    private final OutcomeCheck outcomes;
    private final CopyCheck copies;
    private final IncompleteFolders incomplete;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("replay").factory());

    /** @param store the directory of the node's store */
    public ReplayOperation(
            Path store,
            Store replicas,
            Catalog catalog,
            Router router,
            MoveCoordinator moves,
            SurvivingHistory history) {
        this.history = history;
        this.store = store;
        this.catalog = catalog;
        this.router = router;
        this.outcomes = new OutcomeCheck(replicas, router.commands());
        this.copies = new CopyCheck(store, catalog, router, moves, outcomes);
        var _ = thread.scheduleWithFixedDelay(copies::checkChanged, 0, 1, TimeUnit.SECONDS);
        OldSegments segments =
                new OldSegments(store, replicas, router.commands(), outcomes::fitsInHeap, router.clock());
        var _ = thread.scheduleWithFixedDelay(segments::completeDue, 0, 1, TimeUnit.SECONDS);
        this.incomplete = new IncompleteFolders(store, replicas, router.commands(), outcomes::fitsInHeap);
        var _ = thread.scheduleWithFixedDelay(incomplete::exportNew, 0, 1, TimeUnit.SECONDS);
    }

    /** Starts to erase deleted databases from the node's lost writes and kept replicas. */
    public ReplayOperation erasingDeleted(RecordStore recordStore, DatabaseRecords records) {
        DeletedDataEraser eraser = new DeletedDataEraser(store, router.commands(), recordStore, records);
        var _ = thread.scheduleWithFixedDelay(eraser::eraseDue, 0, 1, TimeUnit.SECONDS);
        return this;
    }

    public ReplayOperation addTo(OperationRegistry operations) {
        operations.add("replay-lost", Role.ADMIN, this);
        return this;
    }

    @Override
    public Outcome execute(Request request) {
        Optional<String> folder = request.optional("folder");
        Optional<String> name = request.optional("database");
        Optional<Database> only = name.flatMap(catalog::find);
        if (name.isPresent() && only.isEmpty()) {
            return Outcome.refused(
                    "there is no database " + name.get()
                            + ": use a name from the DATABASE column of --dry-run, which for a created database ends in its id");
        }
        Set<Hold> included = EnumSet.noneOf(Hold.class);
        for (String word : request.optional("include")
                .map(list -> List.of(list.split(",", -1)))
                .orElse(List.of())) {
            Optional<Hold> hold = Hold.named(word);
            if (hold.isEmpty()) {
                return Outcome.refused("--include takes some of " + List.of(Hold.values()) + ", not '" + word + "'");
            }
            included.add(hold.get());
        }
        // Unknown outcomes concern a whole folder.
        if (!Set.of(Hold.UNKNOWN_OUTCOME).containsAll(included) && only.isEmpty()) {
            return Outcome.refused("--include is a decision about one database: name it with --database");
        }
        FolderReplay.Selection selection = new FolderReplay.Selection(
                id -> only.map(database -> database.id() == id).orElse(true),
                request.has("watched"),
                request.has("signed"),
                request.has("after-pipe"),
                included);
        // A dry run reads whole files too, so it also runs in the background.
        return runs.poll(request.required("run") + (request.isDryRun() ? " dry" : ""), () -> {
            AtomicReference<Outcome> run = new AtomicReference<>(Outcome.inProgress("reading lost writes"));
            thread.execute(() -> {
                try {
                    run.set(incomplete.addTo(run(request, folder, selection, run::set), folder, request.isDryRun()));
                } catch (RuntimeException | Error failed) {
                    LOG.error("the replay of lost writes failed", failed);
                    run.set(new Outcome(Outcome.State.INCOMPLETE, "the replay failed: " + failed));
                }
            });
            return () -> Objects.requireNonNull(run.get());
        });
    }

    private Outcome run(
            Request request, Optional<String> only, FolderReplay.Selection requested, Consumer<Outcome> progress) {
        List<FolderReplay> folders;
        List<String> warnings = new ArrayList<>();
        // The node that kept the writes has been away, and may not know which databases still exist.
        var _ = catalog.refresh().join();
        Set<Integer> gone = new TreeSet<>();
        FolderReplay.Selection selection = requested.of(existing(requested.databases(), gone));
        try {
            folders = plan(folder -> only.map(folder.name()::equals).orElse(true), selection, warnings);
        } catch (IOException unusable) {
            return Outcome.refused("nothing was replayed: " + FileErrors.text(unusable));
        } catch (ControlException unanswered) {
            return Outcome.refused("nothing was replayed: " + unanswered.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.refused("nothing was replayed: the node is stopping");
        }
        if (folders.isEmpty()) {
            return only.isPresent()
                    ? Outcome.refused(LostFolder.parentIn(store) + " has no folder " + only.get() + " with lost writes")
                    : Outcome.done("node " + router.self() + " has no lost writes. Each node replays only its own:"
                            + " 'admin doctor' notes set-aside for those that have some");
        }
        Optional<Integer> unknown = folders.stream()
                .flatMap(folder -> folder.tallies().keySet().stream())
                .filter(id -> !DatabaseIds.isCreated(id) && nameOf(id).isEmpty())
                .findFirst();
        if (unknown.isPresent()) {
            return Outcome.refused("nothing was replayed: there are writes for the database with id " + unknown.get()
                    + ", which this node's configuration lacks. Add it, or select another one with " + "--database");
        }
        long deleted = gone.stream().filter(catalog::isDeleted).count();
        if (deleted > 0) {
            warnings.add("the writes of " + deleted + " databases are skipped: they have been deleted");
        }
        if (gone.size() > deleted) {
            warnings.add("the writes of " + (gone.size() - deleted) + " databases are skipped: this node's catalog"
                    + " lacks them, as when the failover lost their creation too. Their .resp files have the writes");
        }
        long due = sum(folders, tally -> tally.due);
        if (request.isDryRun()) {
            return report(
                    Outcome.State.DONE,
                    "this would replay " + due + " writes" + omissionsOf(folders),
                    folders,
                    warnings,
                    true);
        }
        BatchSender sender = new BatchSender(router, request.has("skip-refused"));
        Runnable reportProgress = () -> progress.accept(
                Outcome.inProgress("replaying lost writes").withProgress(sum(folders, tally -> tally.replayed), due));
        Set<Integer> blocked = new TreeSet<>();
        try {
            for (FolderReplay folder : folders) {
                folder.run(sender, blocked, reportProgress);
            }
        } catch (IOException | ReplayStoppedException | ControlException stopped) {
            String reason = stopped instanceof IOException failed ? FileErrors.text(failed) : stopped.getMessage();
            return report(
                    Outcome.State.INCOMPLETE,
                    "the replay stopped; run the same command to resume it: " + reason,
                    folders,
                    warnings,
                    false);
        }
        String omissions = omissionsOf(folders) + (gone.size() > deleted ? "; some databases are skipped" : "");
        return report(
                omissions.isEmpty() ? Outcome.State.DONE : Outcome.State.INCOMPLETE,
                "replayed " + sum(folders, tally -> tally.replayed - tally.unapplied) + " writes" + omissions,
                folders,
                warnings,
                false);
    }

    private List<FolderReplay> plan(
            Predicate<LostFolder> isSelected, FolderReplay.Selection selection, List<String> warnings)
            throws IOException, InterruptedException {
        List<FolderHolds> all = new ArrayList<>();
        for (LostFolder folder : LostFolder.allIn(store)) {
            if (isSelected.test(folder)) {
                history.sync();
                outcomes.check(folder).ifPresent(warnings::add);
                copies.check(folder, selection.databases());
                all.add(new FolderHolds(folder, history, copies, catalog));
            } else if (!selection.included().contains(Hold.AFTER_PENDING)) {
                // It may have older writes. A damaged folder must not prevent the replay of another one.
                try {
                    if (!folder.areOutcomesChecked()) {
                        var _ = outcomes.check(folder);
                    }
                    folder.read(router.commands(), (_, _) -> {});
                    all.add(new FolderHolds(folder, history, copies, catalog));
                } catch (IOException unreadable) {
                    warnings.add(folder.name() + " may have older writes: " + FileErrors.text(unreadable));
                }
            }
        }
        return new ReplayOrder(all).plan(router.commands(), selection, isSelected);
    }

    /** What the summary says about the writes that were not applied; empty if there are none. */
    private static String omissionsOf(List<FolderReplay> folders) {
        long errors = sum(folders, tally -> tally.errors);
        long held = sum(folders, tally -> tally.held + tally.skipped + tally.signed);
        return (errors > 0 ? "; " + errors + " failed" : "")
                + (held > 0 ? "; " + held + " are held back, and exist only in their folder" : "");
    }

    private static List<String> holdsOf(ReplayCounts tally, int id, String database) {
        List<String> lines = new ArrayList<>();
        if (!tally.manualCommands.isEmpty()) {
            lines.add(database + ": never replayed, so repeat what is still wanted: " + listOf(tally.manualCommands)
                    + ". The Redis commands are in database-" + id + ".held, and the Kafka records in database-" + id
                    + "-held-records.jsonl");
        }
        if (!tally.heldCommands.isEmpty()) {
            lines.add(database + ": held back: " + listOf(tally.heldCommands));
        }
        tally.holds.forEach((hold, count) ->
                lines.add(database + ": " + count + " writes need --include " + hold + ": " + hold.reason()));
        if (tally.unapplied > 0) {
            lines.add(database + ": " + tally.unapplied + " writes stay pending until their keys have one home,"
                    + " or their script is loaded");
        }
        return lines;
    }

    /** Excludes the created databases that the catalog lacks, and collects their ids. A replay never revives one. */
    private IntPredicate existing(IntPredicate selected, Set<Integer> gone) {
        return id -> {
            if (!selected.test(id)) {
                return false;
            }
            if (catalog.find(id).isEmpty() && (DatabaseIds.isCreated(id) || catalog.isDeleted(id))) {
                gone.add(id);
            }
            return !gone.contains(id);
        };
    }

    private static long sum(List<FolderReplay> folders, ToLongFunction<ReplayCounts> count) {
        return folders.stream()
                .flatMap(folder -> folder.tallies().values().stream())
                .mapToLong(count)
                .sum();
    }

    private Optional<String> nameOf(int database) {
        return catalog.find(database).map(Database::name);
    }

    private Outcome report(
            Outcome.State state, String summary, List<FolderReplay> folders, List<String> warnings, boolean isDryRun) {
        Table table = new Table("folder", "database", "writes", "replayed", "errors", "pending", "watched", "held");
        List<String> lines = new ArrayList<>();
        for (FolderReplay folder : folders) {
            folder.tallies().forEach((id, tally) -> {
                String database = nameOf(id).orElse("(deleted: " + id + ")");
                table.add(
                        folder.folder().name(),
                        database,
                        tally.writes,
                        tally.replayedBefore + tally.replayed - tally.unapplied,
                        tally.errors,
                        tally.due - tally.replayed + tally.unapplied,
                        tally.skipped,
                        tally.held);
                if (isDryRun && tally.due > 0) {
                    lines.add(
                            database + ": " + listOf(tally.commands) + "; first written at " + folder.firstWriteOf(id));
                }
                if (tally.errors > 0) {
                    lines.add(database + ": the first error was at " + tally.firstError);
                }
                lines.addAll(holdsOf(tally, id, database));
                tally.duplicateWarnings.forEach(warning -> lines.add(database + ": " + warning));
            });
        }
        if (lines.size() > DATABASE_LINES_MAX) {
            int omitted = lines.size() - DATABASE_LINES_MAX;
            lines.subList(DATABASE_LINES_MAX, lines.size()).clear();
            lines.add("and " + omitted + " more such lines: select a database with --database");
        }
        lines.addAll(unmatchedCancelsOf(folders));
        long doubtful = sum(folders, tally -> tally.possibleDuplicates);
        if (doubtful > 0) {
            lines.add(
                    doubtful + " batches of Kafka records were appended although their producers may have resent them");
        }
        long watched = sum(folders, tally -> tally.skipped);
        if (watched > 0) {
            lines.add(watched + " transactions with WATCH are skipped: --include-watched replays them without "
                    + "their condition");
        }
        long signed = sum(folders, tally -> tally.signed);
        if (signed > 0) {
            lines.add(signed + " writes of signed requests are skipped, because the other side of the partition may"
                    + " have run them too: --include-signed replays them");
        }
        long copied = sum(folders, tally -> tally.copied);
        if (copied > 0) {
            lines.add(copied + " writes are skipped: a move had copied them to a group that still has them");
        }
        long refused = sum(folders, tally -> tally.refused);
        if (refused > 0) {
            lines.add(refused + " writes are skipped: the old group had refused them, or not committed them");
        }
        lines.addAll(warnings);
        lines.add(summary);
        return new Outcome(state, String.join("\n", lines)).with(table);
    }

    private List<String> unmatchedCancelsOf(List<FolderReplay> folders) {
        List<String> lines = new ArrayList<>();
        for (FolderReplay folder : folders) {
            folder.tallies()
                    .forEach((id, tally) -> tally.unmatchedCancels.forEach(
                            error -> lines.add(nameOf(id).orElse(id.toString()) + ": " + error)));
        }
        if (lines.size() > DATABASE_LINES_MAX) {
            List<String> omitted = lines.subList(DATABASE_LINES_MAX, lines.size());
            omitted.forEach(line -> LOG.warn("replay of lost writes: {}", line));
            String note = "and " + omitted.size() + " more such cancels, which are in the node's log";
            omitted.clear();
            lines.add(note);
        }
        return lines;
    }

    private static String listOf(Map<String, Long> commands) {
        return commands.entrySet().stream()
                .map(command -> command.getValue() + " " + command.getKey().replace('|', ' '))
                .collect(Collectors.joining(", "));
    }

    /** Interrupts a replay; the next one resumes it. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
