// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.client;

import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Position;
import java.time.Duration;
import java.util.List;

/**
 * A client's connection to one node, by any protocol, and the session token that it takes along; for one thread.
 *
 * <p>Nothing is ever sent twice. Where the connection is lost, {@link #send} says so in its answers; the other methods
 * throw a {@code JedisException}.
 */
public interface Line extends AutoCloseable {
    /** Sends these commands in one go, without waiting for replies in between; gives their answers, in order. */
    List<Answer> send(List<List<String>> commands);

    /** Whether the node keeps state between commands, as WATCH and MULTI need it. */
    boolean hasMemory();

    /** Chooses the level of the reads that follow. */
    void level(Level level);

    /** The token with which another line can continue this session. */
    String token();

    /** Continues a session here; waits up to the patience, and tells whether this node has applied as much. */
    boolean sync(String token, Duration patience);

    /** The position of the state that the last read was shown; {@link Position#NONE} where it is not told. */
    Position lastShown();

    @Override
    void close();
}
