// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.proto.RestoredGroup;
import io.meridian.store.common.Membership;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.RestoredState;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The restored states of groups that a new cluster's configuration lacks, in a store's folder {@code restored-groups}.
 * Each waits there until the cluster has added its group (ADR 0084).
 *
 * @param store the directory of the store
 */
public record RestoredGroups(Path store) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredGroups.class);
    private static final String DESCRIPTION = "group";

    public Path folderOf(String group) {
        return root().resolve(Membership.raftNameOf(group));
    }

    private Path root() {
        return store.resolve("restored-groups");
    }

    public RestoredState stateOf(String group) {
        return new RestoredState(folderOf(group));
    }

    /** Stores a group's description beside the state that a restore has written, before that is finished. */
    public void describe(Path stateFile, RestoredGroup group) throws IOException {
        new IdentityFile(Objects.requireNonNull(stateFile.getParent()), DESCRIPTION)
                .write(Map.of(DESCRIPTION, HexFormat.of().formatHex(group.toByteArray())));
    }

    /** The groups that are waiting; throws if one is damaged, or its restore was interrupted. */
    public List<RestoredGroup> list() throws StoreException {
        List<RestoredGroup> waiting = new ArrayList<>();
        File[] folders = root().toFile().listFiles();
        for (File folder : folders == null ? new File[0] : folders) {
            RestoredState state = new RestoredState(folder.toPath());
            if (!state.exists()) {
                throw new StoreException("a restore into " + folder + " was interrupted: repeat it");
            }
            Path finished = Objects.requireNonNull(state.file().getParent());
            String encoded = new IdentityFile(finished, DESCRIPTION).read().getOrDefault(DESCRIPTION, "");
            try {
                waiting.add(RestoredGroup.parseFrom(HexFormat.of().parseHex(encoded)));
            } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
                throw new StoreException(finished + " has a damaged description of its group", damaged);
            }
        }
        return waiting;
    }

    /** Makes the state that an initial voter must start with its replica's directory, unless that exists. */
    public void moveTo(Path directory, Membership membership) throws StoreException {
        RestoredState state = stateOf(membership.group());
        if (Files.exists(directory)
                || !state.exists()
                || !state.digest().equals(membership.lineage().getRestoredDigest())) {
            return;
        }
        try {
            Path parent = Files.createDirectories(Objects.requireNonNull(directory.getParent()));
            Files.move(folderOf(membership.group()), directory, StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(parent);
            Folders.sync(root());
        } catch (IOException failed) {
            throw new StoreException(directory + " cannot take the restored state: " + FileErrors.text(failed), failed);
        }
    }

    /** Deletes a state that is no longer needed, because its group has started from other nodes' copies. */
    public void discard(String group) {
        try {
            // Renamed first, so that a crash leaves nothing that looks like an interrupted restore.
            Path discarded = store.resolve("restored-group-discarded");
            Folders.deleteAll(discarded);
            if (Files.exists(folderOf(group))) {
                Files.move(folderOf(group), discarded, StandardCopyOption.ATOMIC_MOVE);
                Folders.deleteAll(discarded);
            }
        } catch (IOException failed) {
            LOG.warn("{} is not needed any more, but cannot be deleted: {}", folderOf(group), failed.toString());
        }
    }
}
