// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.index;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Permissions;
import io.meridian.engine.command.Spec;
import io.meridian.engine.keyspace.KeyspaceView;

/** The keys that one command with {@link Flag#USES_INDEX} may use: those of the caller's selectors that allow it. */
public final class IndexAccess {
    private final Permissions current;
    private final Permissions belowLevel5;

    /** @param line the command, with the caller's rights attached */
    public IndexAccess(CommandTable commands, Args line) {
        Permissions caller = commands.permissionsOf(line.attached());
        Spec spec = commands.require(line).spec();
        current = caller.forCommand(spec, line);
        // Earlier levels took the keys of every selector, and their entries must replay so. No entry holds a search.
        belowLevel5 = spec.has(Flag.NO_MULTI) ? current : caller;
    }

    /**
     * Throws NOPERM unless the caller may read all keys with the index's prefixes.
     *
     * @param writes whether the caller must also be allowed to write them
     */
    public void require(KeyspaceView keys, IndexDefinition definition, boolean writes) {
        if (!allows(keys, definition, writes)) {
            throw new CommandException("NOPERM No permissions to access all keys with the prefixes of the index;"
                    + " without a prefix, default_ro also needs SCAN");
        }
    }

    /** The same as a test. */
    public boolean allows(KeyspaceView keys, IndexDefinition definition, boolean writes) {
        return definition.source() == IndexDefinition.Source.STREAM
                ? allowsKey(keys, definition.prefixes().getFirst(), writes)
                : definition.prefixes().stream().allMatch(prefix -> at(keys).allowsPrefix(prefix, writes));
    }

    /** Throws NOPERM unless the caller may read, and if asked also write, one key. */
    public void requireKey(KeyspaceView keys, Bytes key, boolean writes) {
        if (!allowsKey(keys, key, writes)) {
            throw new CommandException("NOPERM No permissions to access a key");
        }
    }

    /** The same as a test. */
    public boolean allowsKey(KeyspaceView keys, Bytes key, boolean writes) {
        return at(keys).allowsKey(key, writes);
    }

    private Permissions at(KeyspaceView keys) {
        return keys.featureLevel() >= FeatureLevels.LEVEL_5 ? current : belowLevel5;
    }
}
