// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.http.Takeover;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Shape;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;

/**
 * Mounts each database's REST API below its path, so that a browser needs only one origin and one credential. The
 * commands count as usage, and wake the database.
 *
 * <p>A key or an operator acts as the user {@code default}, and a token as its own user. A read-only key acts as
 * {@code default_ro}: whatever that user's ACL says, it may run {@code SCAN}, and no command that writes, publishes or
 * administers. If a configured database has no user of that name, its first user of that kind stands in. A missing or
 * disabled user gives 403.
 *
 * <p>Unlike on the REST port, credentials go only in {@code Authorization}, and there are no signatures, CORS headers
 * or HTTP pipelining. Each request has its own session, so send back {@code Upstash-Sync-Token} to read your writes.
 *
 * <p>Event streams and blocked commands end within half a second after the node learns that their key was revoked, or
 * that the database has another owner. A key's request that a token rotation or a new allow-list overtakes gets 503 and
 * is not run; send it again.
 */
public final class RestEndpoints {
    private static final String BASE = "/v2/redis/database/{id}/rest";
    private static final List<String> REPLIES = List.of("application/json", "application/octet-stream");
    private static final List<String> EVENTS = List.of("text/event-stream");
    private static final Shape COMMAND = new Shape.ListOf(Shape.Scalar.STRING);
    private static final Shape COMMANDS = new Shape.ListOf(COMMAND);

    private final DataAccess access;
    private final Frontend frontend;

    /** The REST frontend. */
    @FunctionalInterface
    public interface Frontend {
        /**
         * Serves one request.
         *
         * @param path what the request's path would be on the REST port, still percent-encoded
         */
        Takeover serve(DataGrant grant, String path);
    }

    public RestEndpoints(DataAccess access, Frontend frontend) {
        this.access = access;
        this.frontend = frontend;
    }

    public List<Endpoint> all() {
        return List.of(
                commands("runCommand", "Runs one command.")
                        .at(HttpMethod.POST, BASE)
                        .mounts(Optional.of(COMMAND), REPLIES, this::serve),
                commands("runPipeline", "Runs commands in order, not atomically.")
                        .at(HttpMethod.POST, BASE + "/pipeline")
                        .mounts(Optional.of(COMMANDS), REPLIES, this::serve),
                commands("runTransaction", "Runs commands as one transaction.")
                        .at(HttpMethod.POST, BASE + "/multi-exec")
                        .mounts(Optional.of(COMMANDS), REPLIES, this::serve),
                events("subscribe", "Streams a channel's messages.", "/subscribe/{channel...}"),
                events("subscribeToPattern", "Streams the messages of matching channels.", "/psubscribe/{pattern...}"),
                commands("runCommandInPath", "Serves any other path of the REST API, such as get/KEY or stream/KEY.")
                        .at(HttpMethod.GET, BASE + "/{path...}")
                        .at(HttpMethod.POST, BASE + "/{path...}")
                        .at(HttpMethod.PUT, BASE + "/{path...}")
                        .mounts(Optional.empty(), REPLIES, this::serve));
    }

    private static Endpoint.Builder commands(String name, String summary) {
        return Endpoint.named(name, summary, Permission.USE_DATA)
                .header("Meridian-Request-Encoding", "'base64': every argument in a JSON body is base64.")
                .header("Upstash-Response-Format", "'resp2': the replies are RESP2 instead of JSON.")
                .header("Upstash-Encoding", "'base64': the strings in a JSON response are base64.")
                .header(
                        "Meridian-Consistency",
                        "The level of the reads: eventual, session, region, bounded=MS or linearizable.")
                .header("Meridian-Db", "The numbered database, as with SELECT; 0 by default.")
                .header("Upstash-Sync-Token", "From an earlier response; reads see at least what it covers.")
                .header("Idempotency-Key", "A request with the same key is applied only once.")
                .header("Meridian-Nonce", "From the refusal of an Idempotency-Key. The request runs at most once.");
    }

    private Endpoint events(String name, String summary, String path) {
        return Endpoint.named(name, summary, Permission.USE_DATA)
                .at(HttpMethod.GET, BASE + path)
                .header("Meridian-Request-Encoding", "'base64': each event is a JSON array of base64 strings.")
                .mounts(Optional.empty(), EVENTS, this::serve);
    }

    private Takeover serve(ApiCall call) {
        int baseLength =
                BASE.replace("{id}", call.request().rawPathParameter("id")).length();
        String path = call.request().rawPath().substring(baseLength);
        return frontend.serve(access.open(call, call.path("id")), path.isEmpty() ? "/" : path);
    }
}
