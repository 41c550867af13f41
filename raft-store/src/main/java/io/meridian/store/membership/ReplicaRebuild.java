// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.store.common.Membership;
import io.meridian.store.files.DamagedFileException;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.files.VoteFile;
import io.meridian.store.log.Folders;
import io.meridian.store.raft.ReplicaCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a node's damaged replica of a group with a new copy from its peers.
 *
 * <p>The damaged directory moves to {@code damaged}, and its presence there is the only state of the rebuild. A voter
 * may have lost a vote or an acknowledged entry, so the new replica takes a new directory id and is admitted as a new
 * member, as after a lost disk. That needs no operator here: an empty directory may be a volume that failed to mount,
 * but a wrong checksum cannot be.
 *
 * @param store the directory of the store
 * @param node this node
 */
public record ReplicaRebuild(Path store, String node, Membership membership) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuild.class);

    /** More terms than a sole voter skips in several starts that leave no entry in its log. */
    private static final long SKIPPED_TERMS = 1 << 24;

    /** Where a store with this directory has the damaged replicas that are being rebuilt. */
    public static Path damagedIn(Path store) {
        return store.resolve("damaged");
    }

    private Path damaged() {
        return damagedIn(store).resolve(membership.raftName());
    }

    /**
     * Whether the group can do without the replica: the other voters are a majority, and no failover continues from
     * it. A rebuild whose new copy is damaged too is not repeated, because the disk is then failing.
     */
    public boolean isPossible() {
        return (!isVoter() || membership.voters().size() >= 3)
                && !membership.epoch().getSource().equals(node)
                && !Files.exists(damaged());
    }

    private boolean isVoter() {
        return membership.voters().contains(node);
    }

    /** Makes the directory of a replica that does not start usable, if that loses nothing. Returns whether it has. */
    public boolean begin(Path directory, DamagedFileException damage) throws StoreException {
        try {
            if (isPossible()) {
                Files.createDirectories(damagedIn(store));
                Folders.sync(store);
                Files.move(directory, damaged(), StandardCopyOption.ATOMIC_MOVE);
                Folders.sync(damagedIn(store));
                Folders.sync(directory.resolveSibling("."));
                LOG.error(
                        "group {}: {}. This node copies the group from its peers again, and keeps the old replica in {}"
                                + " until then. Check the disk",
                        membership.group(),
                        damage.getMessage(),
                        damaged());
                return true;
            }
            return isVoter()
                    && membership.voters().size() == 1
                    && damage.file().endsWith(VoteFile.NAME)
                    && replaceVote(ReplicaFolder.inspect(directory), damage);
        } catch (IOException failed) {
            throw new StoreException(
                    damage.getMessage() + ", and cannot be replaced: " + FileErrors.text(failed), failed);
        }
    }

    /** A sole voter has voted only for itself, and never uses a term twice if it continues beyond its log's last. */
    private boolean replaceVote(ReplicaFolder folder, DamagedFileException damage) throws IOException {
        long lastTerm = ReplicaCheck.lastTerm(folder);
        if (lastTerm < folder.epochStartTerm()
                || folder.epoch() != membership.epoch().getNumber()) {
            // It has yet to lead its epoch, so its log does not show its term.
            return false;
        }
        VoteFile.write(folder.meta(), lastTerm + SKIPPED_TERMS);
        LOG.warn(
                "group {}: {}. This node is the only voter, and continues in a later term. Check the disk",
                membership.group(),
                damage.getMessage());
        return true;
    }

    /** Marks a replica that is being opened if it replaces a damaged one. Such a voter must never bootstrap a group. */
    public void resume(ReplicaFolder folder) throws StoreException {
        if (!Files.exists(damaged())) {
            return;
        }
        folder.setRebuilding(true);
        try {
            if (isVoter() && !folder.isKnown()) {
                folder.takeDirectoryId();
            }
        } catch (IOException failed) {
            throw new StoreException(folder.directory() + " cannot be written: " + FileErrors.text(failed), failed);
        }
    }

    /**
     * Disposes of the damaged replica once the new one has all of the group's data. It is kept if it may have writes
     * that the group lacks.
     */
    public void finish(ReplicaFolder rebuilt, long incarnation) {
        if (isOfOtherHistory(incarnation)) {
            keep("it is damaged, and the group may have lost writes since it last ran");
        } else {
            try {
                Folders.deleteAll(damaged());
                LOG.info("group {}: this node's replica is rebuilt, and the damaged one deleted", membership.group());
            } catch (IOException | UncheckedIOException failed) {
                LOG.warn("{} is not needed any more, but cannot be deleted: {}", damaged(), failed.toString());
            }
        }
        rebuilt.setRebuilding(Files.exists(damaged()));
    }

    private boolean isOfOtherHistory(long incarnation) {
        long epoch = membership.epoch().getNumber();
        try {
            ReplicaFolder old = ReplicaFolder.inspect(damaged());
            return old.epoch() != epoch || (old.incarnation() != 0 && old.incarnation() != incarnation);
        } catch (StoreException _) {
            return epoch != 0;
        }
    }

    /** Moves the damaged replica, if any, to the kept ones, which the doctor reports. */
    public void keep(String why) {
        if (Files.exists(damaged())) {
            new ClosedReplicas(store).keep(damaged(), membership.group(), why);
        }
    }
}
