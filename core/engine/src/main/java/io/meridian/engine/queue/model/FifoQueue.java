// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * A queue that delivers its messages in order.
 *
 * @param firstNumber messages with a lower number belong to a deleted queue of the same name
 * @param lag how many of its messages are unfinished, or wait for their callbacks
 * @param admitted how many of those have had their turn, and are being delivered or retried
 */
public record FifoQueue(
        String name,
        long firstNumber,
        long createdMillis,
        long updatedMillis,
        int parallelism,
        boolean isPaused,
        long lag,
        int admitted) {
    /** How many messages may be admitted. */
    public int capacity() {
        return isPaused ? 0 : parallelism;
    }

    public FifoQueue plus(int moreLag, int moreAdmitted) {
        return new FifoQueue(
                name,
                firstNumber,
                createdMillis,
                updatedMillis,
                parallelism,
                isPaused,
                lag + moreLag,
                admitted + moreAdmitted);
    }

    public FifoQueue withSettings(int newParallelism, boolean paused, long nowMillis) {
        return new FifoQueue(name, firstNumber, createdMillis, nowMillis, newParallelism, paused, lag, admitted);
    }
}
