// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

/**
 * A request as the receiver saw it. The sender's request began before {@code startMillis}, and its response arrived
 * after {@code endMillis}.
 *
 * @param tickMillis the header {@code Upstash-Schedule-Time}; 0 without it
 * @param defect what was wrong with the body or the signature; empty if nothing
 */
public record Arrival(
        String label,
        String messageId,
        int retried,
        long tickMillis,
        long startMillis,
        long endMillis,
        int status,
        String defect) {
    boolean isDelivered() {
        return status == 200;
    }
}
