// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.proto.JoinResponse;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.SetAsideFolder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an empty voter back its replica from the folder {@code kept}, where versions before 0.4.0 move the replica of a
 * group that a failover forgot (ADR 0052). To Raft, that replica has only been down.
 *
 * <p>The group's name may have been reused, so another node must confirm that the replica belongs to this group.
 *
 * @param store the directory of the store
 */
public record KeptVoters(Path store) {
    private static final Logger LOG = LoggerFactory.getLogger(KeptVoters.class);

    /** A file in the empty replica's directory, which names the kept folder that is to replace it. */
    private static final String CHOICE = "reopen";

    private static final String FOLDER = "folder";

    /** Whether a kept replica is to replace a running one; the node must then restart, and {@link #reopen} it. */
    public boolean choose(Members members, ReplicaFolder running) {
        List<JoinResponse> answers = members.groupJoin().answersWhileStranded();
        if (answers.isEmpty() || members.hasEntries()) {
            return false;
        }
        File[] folders = SetAsideFolder.keptIn(store).toFile().listFiles();
        Optional<ReplicaFolder> found = Stream.of(folders == null ? new File[0] : folders)
                .flatMap(folder -> running.openPredecessor(folder.toPath().resolve(LostFolder.REPLICA)).stream())
                .filter(kept -> answers.stream().anyMatch(answer -> confirms(answer, kept)))
                .max(Comparator.comparingLong(ReplicaFolder::persistedCommitIndex));
        try {
            if (found.isPresent()) {
                String name = found.get().directory().toFile().getParentFile().getName();
                new IdentityFile(running.directory(), CHOICE).write(Map.of(FOLDER, name));
            }
            return found.isPresent();
        } catch (IOException failed) {
            LOG.warn("{} cannot be written: {}", running.directory(), failed.toString());
            return false;
        }
    }

    private static boolean confirms(JoinResponse answer, ReplicaFolder kept) {
        return answer.getReplica().equals(kept.replicaId())
                || (answer.getIncarnation() != 0 && answer.getIncarnation() == kept.incarnation());
    }

    /** The kept folder that {@link #choose} has found for a replica, if it still exists. */
    public Optional<Path> chosenFor(ReplicaFolder empty) throws StoreException {
        IdentityFile choice = new IdentityFile(empty.directory(), CHOICE);
        return choice.exists()
                ? Optional.ofNullable(choice.read().get(FOLDER))
                        .map(SetAsideFolder.keptIn(store)::resolve)
                        .filter(folder -> Files.exists(folder.resolve(LostFolder.REPLICA)))
                : Optional.empty();
    }

    /** Replaces a closed replica that has no entries with the one in a kept folder. */
    public void reopen(Path kept, ReplicaFolder empty) throws StoreException {
        new ClosedReplicas(store).delete(empty.directory());
        try {
            Files.move(kept.resolve(LostFolder.REPLICA), empty.directory(), StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(empty.directory().resolve(".."));
            // At most exports of that replica are left.
            Folders.deleteAll(kept);
        } catch (IOException failed) {
            throw new StoreException(
                    "the replica in " + kept + " cannot be reopened: " + FileErrors.text(failed), failed);
        }
        LOG.info("the replica in {} belongs to a group that the cluster has adopted, and is in use again", kept);
    }
}
