// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.database.SleepingKeys;
import java.util.List;
import java.util.function.Consumer;

/** The group's other replicas, as sources of the files of sleeping databases. */
public interface SleepFileSource {
    /** The size of every chunk of a file but the last. */
    Threshold CHUNK_BYTES = new Threshold("repair chunk bytes", 2 << 20, 8 << 10);

    List<String> nodes();

    /** Passes on a node's file with these keys, unchecked; returns false if it does not send one. Blocks. */
    boolean fetch(String node, SleepingKeys stub, Consumer<Bytes> out);
}
