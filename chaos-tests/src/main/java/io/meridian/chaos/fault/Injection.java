// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import java.time.Duration;

/**
 * An injected fault and the nodes that it hit.
 *
 * @param outage how long it lasts if it {@linkplain Fault#isOutage is an outage}; otherwise zero
 */
public record Injection(String fault, String victims, Duration outage) {
    public Injection(String fault, String victims) {
        this(fault, victims, Duration.ZERO);
    }
}
