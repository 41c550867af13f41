// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.store.common.Membership;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.lost.SetAsideFolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes or sets aside the directories of replicas that are not running. Not thread-safe.
 *
 * @param store the directory of the store
 */
public record ClosedReplicas(Path store) {
    private static final Logger LOG = LoggerFactory.getLogger(ClosedReplicas.class);

    /**
     * A replica's directory.
     *
     * @param since the topology version that added its group
     */
    public record Stored(Path directory, String group, long since, long epoch) {}

    /**
     * The directories of all replicas, running, closed or damaged, except those that are unreadable or were renamed by
     * hand.
     */
    public List<Stored> list() {
        List<Stored> all = listIn(store.resolve("groups"));
        all.addAll(listIn(ReplicaRebuild.damagedIn(store)));
        return all;
    }

    private static List<Stored> listIn(Path parent) {
        List<Stored> all = new ArrayList<>();
        File[] directories = parent.toFile().listFiles();
        for (File directory : directories == null ? new File[0] : directories) {
            try {
                Map<String, String> identity =
                        ReplicaFolder.identityIn(directory.toPath()).read();
                String group = identity.getOrDefault(ReplicaFolder.GROUP, "");
                long epoch = Long.parseLong(identity.getOrDefault(ReplicaFolder.EPOCH, "0"));
                String later = Membership.raftNameOf(group + "@");
                if (directory.getName().equals(Membership.raftNameOf(group))) {
                    all.add(new Stored(directory.toPath(), group, 0, epoch));
                } else if (directory.getName().startsWith(later)) {
                    long since = Long.parseLong(directory.getName().substring(later.length()));
                    all.add(new Stored(directory.toPath(), group, since, epoch));
                }
            } catch (StoreException | NumberFormatException unreadable) {
                LOG.debug("{} is not a replica's directory: {}", directory, unreadable.getMessage());
            }
        }
        return all;
    }

    /** Moves a directory into the folder {@code kept}, unread. */
    public void keep(Path directory, String group, String why) {
        try {
            Path kept = Files.createTempDirectory(
                    Files.createDirectories(SetAsideFolder.keptIn(store)), group.replace('/', '-') + "-");
            Files.move(directory, kept.resolve("replica"), StandardCopyOption.ATOMIC_MOVE);
            LOG.warn(
                    "this node no longer uses a replica of group {}. Its files are in {}, not deleted ({}):"
                            + " they may be the only copy of a database. 'admin replay-lost --folder {}' exports them",
                    group,
                    kept,
                    why,
                    kept.getFileName());
        } catch (IOException failed) {
            LOG.warn("{} is not needed any more, but cannot be moved: {}", directory, failed.toString());
        }
    }

    /** Deletes a directory, if it exists. A failure only wastes space. */
    public void delete(Path directory) {
        // Renamed first: the node may get a replica of the group again, and must not find half of the old one.
        Path dropped = store.resolve("dropped");
        try {
            Folders.deleteAll(dropped);
            if (Files.exists(directory)) {
                Files.move(directory, dropped, StandardCopyOption.ATOMIC_MOVE);
                Folders.sync(store);
                Folders.deleteAll(dropped);
            }
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("{} is not needed any more, but cannot be deleted: {}", directory, failed.toString());
        }
    }
}
