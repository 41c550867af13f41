// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.store.backup.Backup;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Incarnations;
import io.meridian.store.backup.Inventory;
import io.meridian.store.backup.Target;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The {@code backups} operation: lists a cluster's backups and the time ranges that can be restored. */
final class BackupListing implements Operation {
    /** A finished listing that has not been polled for this long is stale and is not returned to the next caller. */
    private static final long ABANDONED_NANOS = 10_000_000_000L;

    private final NodeClock clock;
    private final Target target;
    private final String cluster;
    // At most one, so that a hung target ties up only one thread; guarded by the monitor.
    private @Nullable FutureTask<Outcome> pending;
    private long answeredNanos;

    BackupListing(Target target, String cluster, NodeClock clock) {
        this.clock = clock;
        this.target = target;
        this.cluster = cluster;
    }

    @Override
    public synchronized Outcome execute(Request request) {
        FutureTask<Outcome> listing = pending;
        if (listing == null || (listing.isDone() && clock.nanos() - answeredNanos > ABANDONED_NANOS)) {
            listing = new FutureTask<>(this::read);
            Thread.ofPlatform().daemon().name("backup-list").start(listing);
        }
        pending = null;
        try {
            return listing.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException _) {
            pending = listing;
            answeredNanos = clock.nanos();
            return Outcome.inProgress("reading " + target);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Outcome.refused("the node is stopping");
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** Blocks until the target has been listed. */
    Outcome read() {
        Table table = new Table("group", "backup", "index", "bytes", "from", "until", "last-index", "problem");
        try {
            SortedSet<String> groups = GroupFiles.groups(target, cluster);
            List<String> rivals = new ArrayList<>();
            for (String group : groups) {
                GroupFiles files = new GroupFiles(target, cluster, group);
                Inventory found = Inventory.read(files);
                add(group, found, found.archiveErrors(files), table);
                new Incarnations(found).rivals().ifPresent(text -> rivals.add("group " + group + " has " + text));
            }
            return Outcome.done(
                            groups.isEmpty()
                                    ? target + " has no backup of cluster " + cluster
                                    : String.join("\n", rivals))
                    .with(table);
        } catch (IOException failed) {
            return Outcome.refused(FileErrors.text(failed));
        }
    }

    private static String problemsOf(Inventory.Coverage reach, @Nullable String archiveError) {
        List<String> problems = new ArrayList<>();
        if (archiveError != null) {
            problems.add("its archive cannot be read: " + archiveError);
        }
        if (reach.mayCatchUp()) {
            problems.add("later entries are not archived yet");
        } else if (reach.isBeforeGap()) {
            problems.add("a gap follows");
        }
        problems.addAll(reach.backup().omissions());
        return problems.isEmpty() ? Table.NONE : String.join("; ", problems);
    }

    private static void add(String group, Inventory found, Map<String, String> archiveErrors, Table table) {
        for (Inventory.Coverage reach : found.coverages()) {
            Backup backup = reach.backup();
            table.add(
                    group,
                    backup.id(),
                    backup.position().index(),
                    backup.bytes(),
                    Instant.ofEpochMilli(backup.millis()),
                    Instant.ofEpochMilli(reach.untilMillis()),
                    reach.end().index(),
                    problemsOf(reach, archiveErrors.get(backup.id())));
        }
        found.damaged()
                .forEach((id, problem) ->
                        table.add(group, id, Table.NONE, Table.NONE, Table.NONE, Table.NONE, Table.NONE, problem));
    }
}
