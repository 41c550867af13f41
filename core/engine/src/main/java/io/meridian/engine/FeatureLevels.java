// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/**
 * The feature levels that this version supports.
 *
 * <p>A group accepts only what its feature level includes, so every replica understands every log entry. Each new
 * write, option, entry section or change of semantics gets a new level, and a group is raised to that level once all
 * its replicas support it.
 *
 * @param versions the release that introduced each level, starting with level 1
 */
public record FeatureLevels(List<String> versions) {
    /** The level of a new group. */
    public static final int BASE = 1;

    /** The level of version 0.2.0. Entries below it replay as version 0.1.0 applied them. */
    public static final int LEVEL_2 = 2;

    /** The level of version 0.3.0, which creates and deletes databases at run time. */
    public static final int LEVEL_3 = 3;

    /** The level of version 0.4.0. */
    public static final int LEVEL_4 = 4;

    /** The level of version 0.5.0. */
    public static final int LEVEL_5 = 5;

    /** One line per level; a line never changes after its release. */
    public static final FeatureLevels KNOWN = new FeatureLevels(List.of( //
            "0.1.0", //
            "0.2.0", //
            "0.3.0", //
            "0.4.0", //
            "0.5.0"));

    public FeatureLevels {
        versions = List.copyOf(versions);
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("at least one feature level is required");
        }
    }

    /** The highest supported level. */
    public int highest() {
        return versions.size();
    }

    /** The release that introduced a supported level. */
    public String versionOf(int level) {
        return versions.get(level - 1);
    }
}
