// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.router.pubsub.NotificationFilter;

/** Node-local settings that a client can change for all clients of its own database. */
record DatabaseRules(ClientPauses pauses, IdleTimeouts idle, NotificationFilter events) {
    /** Forgets the settings of a database that was removed. */
    void forget(int database) {
        pauses.unpause(database);
        idle.set(database, 0);
        events.forget(database);
    }
}
