// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import java.time.Duration;

/**
 * The transport's limits and timeouts.
 *
 * @param messageBytesMax the longest message; it must fit a 64 MiB entry plus those before it in the same request
 * @param queuedBytesMax the bytes queued on one stream; one message is always accepted if the queue is empty
 * @param handshake how long a connection may take until its stream is welcomed; twice that if the peer has
 *     accepted the connection by then
 * @param silence how long a stream whose calls time out may receive nothing before it is reopened; up to four
 *     times that after earlier streams timed out
 * @param backoffMin the delay before the first reconnect
 * @param backoffMax the longest delay between reconnects
 * @param keepAlive the ping interval; gRPC pings at most every 10 s
 * @param keepAliveTimeout how long a ping may go unanswered
 */
public record TransportOptions(
        int messageBytesMax,
        long queuedBytesMax,
        Duration handshake,
        Duration silence,
        Duration backoffMin,
        Duration backoffMax,
        Duration keepAlive,
        Duration keepAliveTimeout) {
    private static final int MIB = 1 << 20;
    /**
     * Limit (peers): Raft stream; unacknowledged entries for one remote node's learners | 1/{HEAP_DIVISOR} of the
     * heap each, at most {QUEUED_BYTES_MAX}; a larger message goes alone | The call fails, and Raft retries
     */
    private static final long QUEUED_BYTES_MAX = 128L * MIB;

    private static final int HEAP_DIVISOR = 16;

    private static final Duration SILENCE = Duration.ofSeconds(5);

    public static TransportOptions defaults() {
        return new TransportOptions(
                72 * MIB,
                Math.min(QUEUED_BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR),
                Duration.ofSeconds(5),
                SILENCE,
                Duration.ofMillis(50),
                Duration.ofSeconds(2),
                Duration.ofSeconds(10),
                Duration.ofSeconds(5));
    }

    /**
     * The bytes of replies that are queued on one stream. Exceeding them ends the stream, so a small heap leaves room
     * for the snapshot chunks of several groups.
     */
    public long replyBytesMax() {
        return Math.min(QUEUED_BYTES_MAX, 4 * queuedBytesMax);
    }
}
