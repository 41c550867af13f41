// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.lost.SetAsideFolder;
import io.meridian.store.segment.NodeSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The folders of a store that may have segment files: those of current and old replicas, and one for the operator. */
record SegmentPlaces(Path store) implements NodeSegments.Places {
    @Override
    public List<Path> folders() throws IOException {
        List<Path> folders = new ArrayList<>();
        for (SetAsideFolder old : SetAsideFolder.allIn(store)) {
            folders.add(ReplicaFolder.segmentsIn(old.path().resolve("replica")));
        }
        Path groups = store.resolve("groups");
        if (Files.isDirectory(groups)) {
            try (Stream<Path> replicas = Files.list(groups)) {
                replicas.map(ReplicaFolder::segmentsIn).forEach(folders::add);
            }
        }
        folders.add(store.resolve("salvage"));
        return folders;
    }
}
