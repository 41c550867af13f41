// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import io.grpc.stub.CallStreamObserver;

/** Bounds what gRPC buffers for a stream whose peer does not read. The stream's sender must hold a lock. */
final class SendBufferLimit {
    /**
     * Limit (coordinator): Unsent requests to one leader; unsent responses to one node | {BYTES_MAX} each, for all
     * databases | The request is repeated; the stream is closed
     */
    private static final long BYTES_MAX = 32 << 20;

    /** Sent since the stream was last ready for more. */
    private long bytes;

    boolean admits(CallStreamObserver<?> stream, int messageBytes) {
        if (stream.isReady()) {
            bytes = 0;
        }
        if (bytes >= BYTES_MAX) {
            return false;
        }
        bytes += messageBytes;
        return true;
    }
}
