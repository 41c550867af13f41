// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.http.HttpException;
import io.meridian.http.Takeover;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.queue.gateway.QueueGateway;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;

/**
 * Mounts each database's QStash API below its path, for the same callers as its REST API.
 *
 * <p>A read-only key acts as {@code queue_ro}, or as the read-only user of a configured or adopted database, and may
 * read everything but the signing keys. A created database's {@code read_only_rest_token} may be public, and gets 403.
 * Workflow webhooks are served only on the REST port.
 */
public record QueueEndpoints(DataAccess access, RestEndpoints.Frontend frontend) {
    private static final String PATH = "/v2/redis/database/{id}/qstash/{path...}";

    public List<Endpoint> all() {
        return List.of(Endpoint.named(
                        "useQueue",
                        "Serves any path of the database's QStash API, such as v2/publish/URL or v2/dlq.",
                        Permission.USE_DATA)
                .at(HttpMethod.GET, PATH)
                .at(HttpMethod.POST, PATH)
                .at(HttpMethod.PUT, PATH)
                .at(HttpMethod.PATCH, PATH)
                .at(HttpMethod.DELETE, PATH)
                .mounts(Optional.empty(), List.of("application/json"), this::serve));
    }

    private Takeover serve(ApiCall call) {
        DataGrant grant = access.openQueue(call, call.path("id"));
        String path = "/" + call.request().rawPathParameter("path");
        if (!QueueGateway.serves(path)) {
            // The frontend would run any other path as a command.
            throw new HttpException(HttpResponseStatus.NOT_FOUND, "the queue's paths start with v1/ or v2/");
        }
        return frontend.serve(grant, path);
    }
}
