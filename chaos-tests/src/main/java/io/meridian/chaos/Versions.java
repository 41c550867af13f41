// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.chaos.cluster.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The distributions between which a cluster can be upgraded.
 *
 * @param distributions this version and the next; empty if there is no next one
 * @param temporary temporary folders, which are deleted on close
 */
record Versions(Map<Build, Path> distributions, List<Path> temporary) implements AutoCloseable {
    static final Versions NONE = new Versions(Map.of(), List.of());

    /** Uses this source tree's build, and builds a next version in the folder. */
    static Versions make(Path folder) throws IOException {
        Path distribution = Distribution.folder();
        Path next = folder.resolve("next-version");
        NextVersion.build(distribution, next);
        return new Versions(Map.of(Build.THIS, distribution, Build.NEXT, next), List.of(next));
    }

    /** Uses two existing versions, given by their launchers. */
    static Versions of(Path launcher, Path next) {
        return new Versions(Map.of(Build.THIS, folderOf(launcher), Build.NEXT, folderOf(next)), List.of());
    }

    private static Path folderOf(Path launcher) {
        return launcher.toAbsolutePath().resolveSibling("..").normalize();
    }

    @Override
    public void close() throws IOException {
        for (Path folder : temporary) {
            Folders.delete(folder);
        }
    }
}
