// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.cluster.Client;
import io.meridian.testkit.Await;

/** Steps that the tests of the RESP port share. */
final class RespSteps {
    private RespSteps() {}

    /** Where the client's last read was served: hit, miss, stale or bypass. */
    static String source(Client client) {
        return client.field("MERIDIAN LAST", "cache");
    }

    /** Repeats a read until it is a hit with this reply. */
    static void awaitHit(Client client, String read, String reply) {
        Await.until(
                read + " is a hit with " + reply,
                () -> client.run(read).equals(reply) && source(client).equals("hit"));
    }
}
