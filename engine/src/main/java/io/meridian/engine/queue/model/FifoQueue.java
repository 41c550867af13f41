// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * A queue that delivers its messages in order.
 *
 * @param lag how many messages have a place in it
 * @param admitted how many of those have had their turn, and are being delivered or retried
 */
public record FifoQueue(
        String name,
        long createdMillis,
        long updatedMillis,
        int parallelism,
        boolean isPaused,
        long lag,
        int admitted) {
    public FifoQueue plus(int moreLag, int moreAdmitted) {
        return new FifoQueue(
                name, createdMillis, updatedMillis, parallelism, isPaused, lag + moreLag, admitted + moreAdmitted);
    }

    public FifoQueue withSettings(int newParallelism, boolean paused, long nowMillis) {
        return new FifoQueue(name, createdMillis, nowMillis, newParallelism, paused, lag, admitted);
    }
}
