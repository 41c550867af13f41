// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.system.MeridianRegion.Node;
import java.io.IOException;
import java.time.Duration;

/** A database that was created through the management API. */
record Tenant(String id, String token) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    Target at(Node node) {
        return new Target(node.target().port(), "default", token);
    }

    RespClient connect(Node node) throws IOException {
        return RespClient.open(at(node), TIMEOUT);
    }
}
