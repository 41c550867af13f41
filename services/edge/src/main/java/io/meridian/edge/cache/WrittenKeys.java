// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.AllCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The keys that a command names and may change, copied from its line. Keys that a script does not declare are missing:
 * only the origin's invalidations cover those.
 */
public final class WrittenKeys {
    public static final WrittenKeys NONE = new WrittenKeys(List.of(), false);
    public static final WrittenKeys ALL = new WrittenKeys(List.of(), true);

    private static final int KEY_BYTES = 48;
    private static final Set<String> CHANGE_ALL_KEYS = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

    private final List<Bytes> keys;
    private final boolean isAll;

    private WrittenKeys(List<Bytes> keys, boolean isAll) {
        this.keys = keys;
        this.isAll = isAll;
    }

    /** The keys of any command line; {@link #NONE} unless it is a valid write. */
    public static WrittenKeys of(Args line) {
        if (line.count() == 0
                || !(AllCommands.TABLE.find(line).orElse(null) instanceof Command.Write write)
                || !write.spec().accepts(line.count())) {
            return NONE;
        }
        if (CHANGE_ALL_KEYS.contains(write.spec().name())) {
            return ALL;
        }
        List<Bytes> keys = new ArrayList<>(1);
        for (KeySpec spec : write.spec().keys()) {
            Set<KeyFlag> flags = spec.flags();
            if (!flags.contains(KeyFlag.RO) && !flags.contains(KeyFlag.NOT_KEY)) {
                spec.forEach(line, at -> keys.add(line.bytesAt(at).copy()));
            }
        }
        return new WrittenKeys(keys, false);
    }

    /** The keys of a WATCH, which count as written because no later read may see an older state of them. */
    public static WrittenKeys ofWatch(Args line) {
        return new WrittenKeys(line.bytesFrom(1).stream().map(Bytes::copy).toList(), false);
    }

    public boolean isAll() {
        return isAll;
    }

    public boolean isEmpty() {
        return !isAll && keys.isEmpty();
    }

    public long heapBytes() {
        long bytes = 0;
        for (Bytes key : keys) {
            bytes += KEY_BYTES + key.length();
        }
        return bytes;
    }

    void invalidateIn(LinkState link) {
        if (isAll) {
            link.invalidateAll();
        }
        keys.forEach(link::invalidate);
    }
}
