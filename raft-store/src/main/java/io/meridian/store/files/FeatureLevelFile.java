// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import io.meridian.engine.FeatureLevels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Records the highest feature level of a node's groups in its directory, so that an older version refuses the directory
 * before opening any log.
 */
public final class FeatureLevelFile {
    private static final String LEVEL = "level";
    private static final String VERSION = "version";

    private final IdentityFile file;
    private final FeatureLevels known;
    private int recorded;

    private FeatureLevelFile(IdentityFile file, FeatureLevels known, int recorded) {
        this.file = file;
        this.known = known;
        this.recorded = recorded;
    }

    /** Opens the file; throws if the groups are at a level that this version does not know. */
    public static FeatureLevelFile open(Path directory, FeatureLevels known) throws StoreException {
        IdentityFile file = IdentityFile.withSpare(directory, LEVEL);
        file.repair();
        if (!file.exists()) {
            return new FeatureLevelFile(file, known, FeatureLevels.BASE);
        }
        int recorded = (int) file.readNumber(LEVEL);
        if (recorded > known.highest()) {
            throw new StoreException(
                    directory + " has groups at level " + recorded + ", and this version of Meridian knows" + " level "
                            + known.highest() + ": start " + file.read().get(VERSION) + " or newer");
        }
        return new FeatureLevelFile(file, known, recorded);
    }

    /** The highest level that was recorded. */
    public int recorded() {
        return recorded;
    }

    /** Records the level if it has increased. Not thread-safe. */
    public void record(int level) throws IOException {
        if (level > recorded) {
            file.write(Map.of(LEVEL, Integer.toString(level), VERSION, known.versionOf(level)));
            recorded = level;
        }
    }
}
