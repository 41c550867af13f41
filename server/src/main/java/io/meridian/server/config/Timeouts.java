// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Values;
import java.time.Duration;
import java.util.Optional;

/** A node's timeouts. */
public record Timeouts(
        Duration request,
        Duration httpHeader,
        Duration idleHttp,
        Duration shutdown,
        Duration sessionWait,
        Optional<Duration> staleCredentials) {

    static Timeouts of(Values values) {
        return new Timeouts(
                values.get(Settings.REQUEST_TIMEOUT),
                values.get(Settings.HTTP_HEADER_TIMEOUT),
                values.get(Settings.IDLE_HTTP),
                values.get(Settings.SHUTDOWN),
                values.get(Settings.SESSION_WAIT),
                values.find(Settings.STALE_CREDENTIALS));
    }
}
