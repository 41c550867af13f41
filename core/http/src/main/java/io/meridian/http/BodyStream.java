// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The body of a streamed response. The server pulls one chunk at a time, and asks for the next only after the socket
 * has taken the previous one, so a slow client causes no buffering.
 *
 * <p>The server calls both methods on the connection's event loop; they must not block.
 */
@FunctionalInterface
public interface BodyStream {
    /** The next chunk, or empty at the end. The stage may complete on any thread; a failure aborts the stream. */
    CompletionStage<Optional<byte[]>> next();

    /** Called exactly once: after the last chunk, after a failure, or when the client has disconnected. */
    default void close() {}
}
