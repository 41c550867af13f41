// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.log.Folders;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFolder;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Links the files of sleeping databases into a snapshot's folder, and back. The caller must hold all files. */
final class SnapshotSleepers {
    private final ReplicaSleep sleep;

    // The stubs in the last snapshot saved or loaded.
    private volatile Set<SleepingKeys> saved = Set.of();

    SnapshotSleepers(ReplicaSleep sleep) {
        this.sleep = sleep;
    }

    /**
     * Adds the files to a snapshot that is being saved.
     *
     * <p>A new file is read first, and must be intact: the previous snapshot and the log, which this snapshot replaces,
     * may be the last good copy of its keys. One that the previous snapshot had is no worse here than there.
     */
    void save(List<SleepingKeys> stubs, SnapshotWriter writer) throws IOException {
        Path folder = Path.of(writer.getPath());
        for (SleepingKeys stub : stubs) {
            Path file = sleep.folder().pathOf(stub.fileName());
            boolean isNew = !saved.contains(stub);
            Optional<String> problem =
                    isNew || !Files.exists(file) ? SleepFolder.problemWith(file, stub) : Optional.empty();
            if (problem.isPresent() && !sleep.repair().tryReplace(stub, problem.get())) {
                if (isNew) {
                    throw new IOException(file + " is unusable: " + problem.get());
                }
                continue;
            }
            Folders.link(folder.resolve(stub.fileName()), file);
            if (!writer.addFile(stub.fileName(), Description.ofLinked(Files.size(file)))) {
                throw new IOException("JRaft does not accept the file " + stub.fileName());
            }
        }
        Folders.sync(folder);
        saved = Set.copyOf(stubs);
    }

    /** Makes the files of a loaded snapshot available to its state. Returns the stubs whose files are missing. */
    List<SleepingKeys> load(Path folder, GroupState state) throws IOException {
        List<SleepingKeys> stubs = state.residency().sleepers();
        List<SleepingKeys> missing = new ArrayList<>();
        Set<SleepingKeys> own = new HashSet<>();
        for (SleepingKeys stub : stubs) {
            try {
                sleep.folder().adopt(stub, folder.resolve(stub.fileName()));
                own.add(stub);
            } catch (NoSuchFileException _) {
                // It may have gone to sleep during the loading.
                if (!Files.exists(sleep.folder().pathOf(stub.fileName()))) {
                    missing.add(stub);
                    own.add(stub);
                }
            }
        }
        saved = own;
        return missing;
    }
}
