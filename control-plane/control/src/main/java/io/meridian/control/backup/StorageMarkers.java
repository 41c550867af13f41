// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.doctor.Check;
import io.meridian.control.doctor.Finding;
import io.meridian.proto.BackupStorage;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * Lets the doctor detect whether nodes share one backup storage, and its keys.
 *
 * <p>For each check a node writes an empty marker file and then lists all markers, so of two nodes with the same
 * storage at least one sees the other's. A marker is never reused, because a copy of the storage would contain it too.
 */
final class StorageMarkers implements Check {
    /**
     * Limit (backups): Probe files of a node in the target, for {@code admin doctor} | {KEPT} empty files; those of a
     * removed node remain | The oldest are deleted
     *
     * <p>They are kept for slower nodes that have yet to list them during concurrent checks.
     */
    static final int KEPT = 16;

    private final Target target;
    private final String folder;
    private final String prefix;
    private final Predicate<String> isMember;
    // Oldest first. Needs no lock: a check never runs twice at once.
    private final Deque<String> own = new ArrayDeque<>();
    private volatile BackupStorage last;

    StorageMarkers(Target target, String cluster, String node, Predicate<String> isMember) {
        this.isMember = isMember;
        this.target = target;
        // Region and node names contain no underscore.
        this.folder = cluster + "/_marks/";
        this.prefix = node + "_";
        this.last = BackupStorage.newBuilder().setName(target.toString()).build();
    }

    /** The result of the last check that reached the storage. Thread-safe. */
    BackupStorage last() {
        return last;
    }

    @Override
    public List<Finding> findings() {
        String mark =
                prefix + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        own.add(mark);
        if (own.size() > KEPT) {
            own.remove();
        }
        try {
            target.put(folder + mark, new byte[0]);
            List<String> seen = target.list(folder);
            last = last.toBuilder().setMark(mark).clearSeen().addAllSeen(seen).build();
            for (String other : seen) {
                if (other.startsWith(prefix) && !own.contains(other)) {
                    target.delete(folder + other);
                }
            }
            return checkKeys(seen);
        } catch (IOException failed) {
            return List.of(failure("it cannot write backups to " + target + ": " + FileErrors.text(failed)));
        }
    }

    /** Reads one marker of each member, which is encrypted as its backups would be. */
    private List<Finding> checkKeys(List<String> seen) throws IOException {
        List<Finding> found = new ArrayList<>();
        Set<String> checked = new HashSet<>();
        for (String mark : seen) {
            String node = mark.replaceFirst("_.*", "");
            try {
                if (!mark.startsWith(prefix) && isMember.test(node) && checked.add(node)) {
                    var _ = target.get(folder + mark);
                }
            } catch (NoSuchFileException _) {
                checked.remove(node);
            } catch (UnusableException unusable) {
                if (unusable.lacksKey()) {
                    found.add(
                            new Finding(
                                    Finding.Severity.WARNING,
                                    "backup-key-missing",
                                    "it cannot read what node " + node + " backs up: " + unusable.getMessage(),
                                    "Give all nodes a 'backup.key-file' with all keys that any of them has used, and restart them."));
                }
            }
        }
        return found;
    }

    /** The finding for a node that cannot use the backup storage. */
    static Finding failure(String problem) {
        return new Finding(
                Finding.Severity.WARNING,
                "backup-fails",
                problem,
                "Check that this node can reach the backup storage and write to it, and that the "
                        + "storage has free space.");
    }
}
