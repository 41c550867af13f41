// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.operation.BackgroundRuns;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.backup.Backup;
import io.meridian.store.backup.GroupBackups;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The {@code backup} operation: backs up each local replica, whether or not it is the leader. */
final class BackupOperation implements Operation {
    private final Store store;
    private final Function<Replica, GroupBackups> groups;
    private final Executor backupThread;
    private final BackgroundRuns runs = new BackgroundRuns("a backup");

    BackupOperation(Store store, Function<Replica, GroupBackups> groups, Executor backupThread) {
        this.store = store;
        this.groups = groups;
        this.backupThread = backupThread;
    }

    @Override
    public Outcome execute(Request request) {
        String name = request.required("run");
        Optional<String> only = request.optional("group");
        List<Replica> replicas = store.replicas().stream()
                .filter(replica -> only.map(replica.group()::equals).orElse(true))
                .sorted(Comparator.comparing(Replica::group))
                .toList();
        if (replicas.isEmpty()) {
            return Outcome.refused("this node has no replica"
                    + only.map(group -> " of group " + group).orElse(""));
        }
        if (request.isDryRun()) {
            return Outcome.done("this node would back up "
                    + replicas.stream().map(Replica::group).collect(Collectors.joining(", ")));
        }
        return runs.poll(name, () -> {
            AtomicReference<Outcome> run =
                    new AtomicReference<>(Outcome.inProgress("waiting for this node's current backup to finish"));
            backupThread.execute(() -> run(replicas, run));
            return () -> Objects.requireNonNull(run.get());
        });
    }

    private void run(List<Replica> replicas, AtomicReference<Outcome> run) {
        Table table = new Table("group", "backup", "index", "bytes", "digest", "problem");
        Outcome.State state = Outcome.State.DONE;
        try {
            for (Replica replica : replicas) {
                String group = replica.group();
                ProgressListener headway = (step, done, total) -> run.set(
                        Outcome.inProgress("group " + group + ": " + step).withProgress(done, total));
                try {
                    Backup made = groups.apply(replica).backUp(replica.source(), headway);
                    String problem = made.omissions().isEmpty() ? Table.NONE : String.join("; ", made.omissions());
                    table.add(group, made.id(), made.position().index(), made.bytes(), made.digest(), problem);
                } catch (IOException failed) {
                    table.add(group, Table.NONE, Table.NONE, Table.NONE, Table.NONE, FileErrors.text(failed));
                    state = Outcome.State.INCOMPLETE;
                }
            }
            run.set(new Outcome(state, "").with(table));
        } catch (RuntimeException | Error failed) {
            run.set(new Outcome(Outcome.State.INCOMPLETE, "the backup failed: " + failed).with(table));
            throw failed;
        }
    }
}
