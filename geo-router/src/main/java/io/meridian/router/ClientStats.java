// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.command.Session.Tracking.Mode;
import io.meridian.router.common.ClientState;
import java.util.Collection;

/**
 * Totals over the clients of a node, or over those of one database.
 *
 * @param watchedKeys a key counts once for each client that watches it
 * @param inputBytesMax the largest unprocessed input of any client
 * @param outputBytesMax the largest unread output of any client
 * @param memoryBytes the memory held for all clients
 */
public record ClientStats(
        int connected,
        int blocked,
        int subscribed,
        int tracking,
        int watching,
        int watchedKeys,
        long inputBytesMax,
        long outputBytesMax,
        long memoryBytes) {
    static ClientStats of(Collection<RouterSession> sessions) {
        int blocked = 0;
        int subscribed = 0;
        int tracking = 0;
        int watching = 0;
        int watchedKeys = 0;
        long inputBytesMax = 0;
        long outputBytesMax = 0;
        long memoryBytes = 0;
        for (RouterSession session : sessions) {
            ClientState clientState = session.clientState();
            blocked += clientState.isBlocked() ? 1 : 0;
            subscribed += clientState.isSubscribed() ? 1 : 0;
            tracking += session.tracking().options().mode() == Mode.OFF ? 0 : 1;
            watching += clientState.watched() > 0 ? 1 : 0;
            watchedKeys += clientState.watched();
            inputBytesMax = Math.max(inputBytesMax, clientState.waiting().input());
            outputBytesMax = Math.max(outputBytesMax, clientState.waiting().output());
            memoryBytes += clientState.memoryBytes();
        }
        return new ClientStats(
                sessions.size(),
                blocked,
                subscribed,
                tracking,
                watching,
                watchedKeys,
                inputBytesMax,
                outputBytesMax,
                memoryBytes);
    }
}
