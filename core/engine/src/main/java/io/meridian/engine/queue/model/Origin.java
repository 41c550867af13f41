// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * Who published a message, and through which URL group or schedule.
 *
 * @param tickMillis when the schedule's tick was due
 */
public record Origin(String callerIp, String group, String endpoint, String schedule, long tickMillis) {
    public static final Origin NONE = ofCaller("");

    public static Origin ofCaller(String callerIp) {
        return new Origin(callerIp, "", "", "", 0);
    }

    public Origin withEndpoint(String groupName, String endpointName) {
        return new Origin(callerIp, groupName, endpointName, schedule, tickMillis);
    }

    public Origin withTick(String scheduleId, long dueMillis) {
        return new Origin(callerIp, group, endpoint, scheduleId, dueMillis);
    }
}
