// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** Who published a message, and through which URL group or schedule. */
public record Origin(String callerIp, String group, String endpoint, String schedule) {
    public static final Origin NONE = ofCaller("");

    public static Origin ofCaller(String callerIp) {
        return new Origin(callerIp, "", "", "");
    }
}
