// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.database.SleepingKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of an incarnation's {@link SleeperFile}s a new backup reuses, and which ones no backup needs.
 *
 * <p>Two nodes may do both at once, and the target has no locks. A writer stores its list before it uploads or relies
 * on any file, and then checks that the backup whose files it reuses still has its manifest. A pruner deletes manifests
 * before it reads the lists, and lists the files before that. So either the pruner sees a list with the file, or the
 * writer sees that the manifest is gone and uploads its own copy.
 */
record SharedSleepers(GroupFiles files, long incarnation) {
    private static final Logger LOG = LoggerFactory.getLogger(SharedSleepers.class);

    /** Stores a new backup's list, and returns it. The backup must then upload the files that name it as uploader. */
    List<SleeperFile> claim(Backup.Names backup, Source.Sleepers sleepers) throws IOException {
        Optional<Backup.Names> base = newestWithList();
        if (base.isPresent()) {
            try {
                List<SleeperFile> list = writeList(backup, sleepers, reusableFrom(base.get()));
                var _ = files.get(base.get().description());
                return list;
            } catch (UnusableException gone) {
                LOG.info("backup {} uploads all sleeping databases again: {}", backup.id(), gone.getMessage());
            }
        }
        return writeList(backup, sleepers, Map.of());
    }

    private List<SleeperFile> writeList(
            Backup.Names backup, Source.Sleepers sleepers, Map<String, SleeperFile> reusable) throws IOException {
        List<SleeperFile> list = new ArrayList<>();
        for (SleepingKeys stub : sleepers.stubs()) {
            SleeperFile known = reusable.get(stub.fileName());
            list.add(known != null ? known : new SleeperFile(stub.fileName(), backup.id(), sleepers.check(stub)));
        }
        files.put(backup.sleepers(), SleeperFile.encoded(list));
        return list;
    }

    private Optional<Backup.Names> newestWithList() throws IOException {
        Set<String> present = namesIn("backups/");
        return withLists(present).stream()
                .filter(backup -> present.contains(backup.description()))
                .max(Comparator.comparing(Backup.Names::id));
    }

    private Map<String, SleeperFile> reusableFrom(Backup.Names base) throws IOException {
        Set<String> present = namesIn(SleeperFile.FOLDER);
        return SleeperFile.decoded(files.get(base.sleepers())).stream()
                .filter(file -> !file.isLost() && present.containsAll(file.parts(incarnation)))
                .collect(Collectors.toMap(SleeperFile::name, file -> file));
    }

    /** Deletes the files that no list names, not even that of an unfinished backup. */
    void deleteUnused() throws IOException {
        String folder = GroupFiles.folderOf(incarnation) + SleeperFile.FOLDER;
        List<String> candidates = files.list(folder);
        Set<Backup.Names> backups = withLists(namesIn("backups/"));
        Set<String> used = new HashSet<>();
        for (Backup.Names backup : backups) {
            SleeperFile.decoded(files.get(backup.sleepers())).forEach(file -> used.add(file.stem()));
        }
        // A listing is not atomic: it can miss both a list that is being deleted and the one that succeeds it.
        if (!backups.equals(withLists(namesIn("backups/")))) {
            return;
        }
        for (String file : candidates) {
            if (SleeperFile.stemOf(file).filter(stem -> !used.contains(stem)).isPresent()) {
                files.delete(folder + file);
            }
        }
    }

    private Set<String> namesIn(String below) throws IOException {
        String folder = GroupFiles.folderOf(incarnation) + below;
        return files.list(folder).stream().map(name -> folder + name).collect(Collectors.toSet());
    }

    private static Set<Backup.Names> withLists(Set<String> present) {
        return present.stream()
                .map(Backup.NAME::matcher)
                .filter(Matcher::matches)
                .map(Backup.Names::of)
                .filter(backup -> present.contains(backup.sleepers()))
                .collect(Collectors.toSet());
    }
}
