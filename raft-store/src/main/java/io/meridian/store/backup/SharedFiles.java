// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Files that the backups of one group or one database share. Each backup has a list of the uploads that it needs, and
 * an upload's files stay for as long as a list names it. Thread-safe.
 *
 * <p>Two nodes, also of different versions, may write and prune at once, and the target has no locks. The order of
 * their steps keeps every file that a backup needs:
 *
 * <pre>
 * writer                                            pruner
 * 1. stores its list                                1. deletes old backups, each manifest before its list
 * 2. checks that the backups it reuses still exist  2. lists the shared files
 * 3. uploads the rest, under names never used       3. reads the remaining lists, and checks that none came or went
 *                                                   4. deletes the files of step 2 that no list names
 * </pre>
 *
 * <p>So either the pruner sees a list with a reused file, or the writer sees that a backup is gone. And if the pruner
 * sees a new file, it also sees its list.
 *
 * @param <E> an entry of a list
 */
public final class SharedFiles<E> {
    private final GroupFiles files;
    private final String folder;
    private final String listFolder;
    private final Format<E> format;

    /**
     * The stored form of one kind of shared file.
     *
     * @param file matches a file, or the leftover of an interrupted write, and captures the name of its upload
     * @param isList tests a name among the {@link GroupFiles}
     * @param uploads the names of the uploads that an entry needs
     */
    record Format<E>(
            Pattern file,
            Predicate<String> isList,
            Function<List<E>, Bytes> encode,
            Function<Bytes, List<E>> decode,
            Function<E, List<String>> uploads) {}

    /** @param listFolder has a subfolder for each backup */
    SharedFiles(GroupFiles files, String folder, String listFolder, Format<E> format) {
        this.files = files;
        this.folder = folder;
        this.listFolder = listFolder;
        this.format = format;
    }

    /** The names of all files of all backups, including unfinished ones. */
    Set<String> backupFiles() throws IOException {
        return files.list(listFolder).stream().map(name -> listFolder + name).collect(Collectors.toSet());
    }

    /** The names of all lists, including those of unfinished backups. */
    Set<String> lists() throws IOException {
        return backupFiles().stream().filter(format.isList).collect(Collectors.toSet());
    }

    public List<E> readList(String name) throws IOException {
        try {
            return format.decode.apply(files.get(name));
        } catch (CorruptBytesException corrupt) {
            throw new UnusableException(name + " cannot be used: " + corrupt.getMessage());
        }
    }

    /**
     * Whether a new backup may reuse a list's uploads. They are encrypted like the list, so after a key rotation all
     * are uploaded again, and no new backup needs the old key.
     */
    boolean hasCurrentKey(String list) throws IOException {
        return files.hasCurrentKey(list);
    }

    /** Stores a list that names only the backup's own uploads, and those that it has claimed before. */
    void writeList(String name, List<E> entries) throws IOException {
        files.put(name, format.encode.apply(entries));
    }

    /** Stores a list with uploads from other lists. Returns false if one of those is gone, so that its files may be. */
    boolean claim(String name, List<E> entries, Set<String> reusedLists) throws IOException {
        writeList(name, entries);
        return reusedLists.isEmpty() || lists().containsAll(reusedLists);
    }

    /**
     * Like {@link #claim}, for uploads that their writer deletes if its backup fails, so that only those of a finished
     * backup can be reused.
     *
     * @throws UnusableException if that backup's manifest is gone or damaged
     */
    void claimFromFinished(String name, List<E> entries, String manifest) throws IOException {
        writeList(name, entries);
        var _ = files.get(manifest);
    }

    /** The names of the shared files. */
    Set<String> names() throws IOException {
        return Set.copyOf(files.list(folder));
    }

    /** A shared file's name among the {@link GroupFiles}. */
    String pathOf(String name) {
        return folder + name;
    }

    void put(String name, Bytes content) throws IOException {
        files.put(pathOf(name), content);
    }

    Bytes get(String name) throws IOException {
        return files.get(pathOf(name));
    }

    void delete(String name) throws IOException {
        files.delete(pathOf(name));
    }

    /** Deletes the files that no list names. Returns false, and deletes nothing, if the lists are changing. */
    public boolean deleteUnused() throws IOException {
        Set<String> candidates = names();
        if (candidates.isEmpty()) {
            return true;
        }
        Set<String> lists = lists();
        Set<String> used = new HashSet<>();
        for (String list : lists) {
            readList(list).forEach(entry -> used.addAll(format.uploads.apply(entry)));
        }
        // A listing is not atomic: it can miss both a list that is being deleted and the one that succeeds it.
        if (!lists.equals(lists())) {
            return false;
        }
        for (String name : candidates) {
            // A file that does not match was not written by a backup.
            Matcher file = format.file.matcher(name);
            if (file.matches() && !used.contains(file.group(1))) {
                delete(name);
            }
        }
        return true;
    }
}
