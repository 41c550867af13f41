// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.plan.Clients;
import java.util.Locale;

/**
 * A value that a client has appended to a list or a topic, or has published. It is unique in its scenario.
 *
 * @param key the list or topic; empty for the queue
 * @param answer the error, if there was one
 */
public record Write(
        Database database,
        Clients kind,
        String key,
        String value,
        String node,
        long callNanos,
        long returnNanos,
        Outcome outcome,
        String answer) {
    public boolean isAcknowledged() {
        return outcome == Outcome.OK;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s to %s of %s, sent to %s at %.3f, %s at %.3f %s",
                value,
                kind == Clients.QUEUE ? "the queue" : "'" + key + "'",
                database,
                node,
                callNanos / 1e9,
                outcome,
                returnNanos / 1e9,
                answer);
    }
}
