// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;

/** A connection to anything that answers Redis commands. */
public interface Subject extends AutoCloseable {
    /** The name to use in failure messages. */
    String name();

    /** Sends commands as a pipeline, and returns their replies in order. */
    List<RespValue> send(List<List<Bytes>> commands);

    default RespValue send(Bytes... args) {
        return send(List.of(List.of(args))).getFirst();
    }

    @Override
    void close();
}
