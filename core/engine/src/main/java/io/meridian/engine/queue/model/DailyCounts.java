// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * What happened in a queue on one day in UTC, or on several.
 *
 * @param published new messages, including callbacks, ticks and workflow steps
 * @param attempts requests that were started
 * @param bytes the bodies of the published messages
 */
public record DailyCounts(long published, long attempts, long delivered, long failed, long canceled, long bytes) {
    public static final DailyCounts ZERO = new DailyCounts(0, 0, 0, 0, 0, 0);

    public DailyCounts plus(DailyCounts more) {
        return new DailyCounts(
                published + more.published,
                attempts + more.attempts,
                delivered + more.delivered,
                failed + more.failed,
                canceled + more.canceled,
                bytes + more.bytes);
    }
}
