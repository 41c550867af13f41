// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.rdb.RdbReader;
import java.util.Optional;

/** Decodes a value as RESTORE does, so that an import detects a bad value before it changes anything. */
public final class ValueCheck {
    private final KeyspaceView keys;
    private final long memoryBytesMax;

    /**
     * @param groupLevel the feature level of the group that will restore the values
     * @param memoryBytesMax the heap that one decoded value may use in this process
     */
    public ValueCheck(int groupLevel, long memoryBytesMax) {
        GroupKeys group = new GroupKeys(0);
        group.featureLevel(groupLevel);
        // At time 0 no hash field has expired, which matches how imported commands run.
        this.keys = group.view(0, 0, 0, 0, 0);
        this.memoryBytesMax = memoryBytesMax;
    }

    int groupLevel() {
        return keys.featureLevel();
    }

    /** The reason why RESTORE would reject this type and value; empty if it would accept them. */
    Optional<String> error(Bytes content) {
        try {
            RdbReader.MemoryGuard limits = new DumpCommands.DecodeLimits(this::checkFits, content.length());
            var _ = RdbValues.read(new RdbReader(new ByteReader(content), limits), keys, 0);
            return Optional.empty();
        } catch (CorruptBytesException corrupt) {
            return Optional.of(invalid(corrupt));
        } catch (CommandException rejected) {
            return Optional.of(rejected.reply().line());
        }
    }

    static String invalid(CorruptBytesException corrupt) {
        return "its value cannot be read: " + corrupt.getMessage();
    }

    private void checkFits(long bytes) {
        if (bytes > memoryBytesMax) {
            throw new CommandException("ERR its value is too large to validate; give the import more heap with "
                    + "MERIDIAN_JAVA_OPTS=-Xmx2g");
        }
    }
}
