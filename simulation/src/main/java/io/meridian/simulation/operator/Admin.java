// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.simulation.check.Activities;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The operator's calls to the admin ports. Each command and its result go into the timeline. */
public final class Admin {
    private static final Duration TIMEOUT = Duration.ofSeconds(12);
    private static final long POLL_MILLIS = 200;

    private final Cluster cluster;
    private final Http http;
    private int runs;

    /**
     * The last response to a command.
     *
     * @param hasBegun whether any response showed it in progress or done
     */
    public record Reply(Http.Response response, boolean hasBegun) {
        public boolean isDone() {
            return response.status() == 200;
        }

        public boolean isRefused() {
            return response.status() == 409;
        }

        public boolean isUnderWay() {
            return response.status() == 202;
        }

        public String message() {
            return response.json().path("message").asText(response.toString());
        }

        public List<JsonNode> rows() {
            return response.json().path("rows").valueStream().toList();
        }

        public Activities.Effect effect() {
            if (hasBegun) {
                return message().contains("no change is needed") ? Activities.Effect.NONE : Activities.Effect.DONE;
            }
            return isRefused() ? Activities.Effect.REFUSED : Activities.Effect.NONE;
        }

        @Override
        public String toString() {
            String state = response.json().path("state").asText("") + ": ";
            return (message().startsWith(state) ? "" : state)
                    + message()
                    + rows().stream().map(row -> "\n" + row).collect(Collectors.joining());
        }
    }

    public Admin(Cluster cluster) {
        this.cluster = cluster;
        this.http = new Http(cluster.network());
    }

    /**
     * Sends one request, and leaves no trace in the timeline.
     *
     * @param command the operation and its parameters, separated by spaces: {@code promote name=eu-2}
     */
    public Reply ask(Machine node, String command) {
        String[] words = command.split(" ", 2);
        String query = words.length == 1 ? "" : "&" + words[1].replace(' ', '&');
        Http.Response response = http.send(
                node.address(Machine.ADMIN_PORT),
                "POST /" + words[0] + "?json" + query,
                List.of("Authorization: Bearer " + Configuration.PEER_SECRET),
                "",
                TIMEOUT);
        // A node may not know a database, a node or a group yet.
        if (response.status() / 100 == 4
                && !response.json().has("state")
                && !response.body().contains(" no ")
                && !response.body().contains("must name one of")) {
            throw new IllegalStateException("the command '" + command + "' is invalid: " + response);
        }
        return new Reply(response, response.status() == 200 || response.status() == 202);
    }

    /** Sends one request. */
    public Reply call(Machine node, String command) {
        return poll(node, command, command, Duration.ZERO);
    }

    /** Repeats the request of a new run until that has finished, the node stops answering, or the time is up. */
    public Reply run(Machine node, String command, Duration patience) {
        return poll(node, command, command + " run=run-" + ++runs, patience);
    }

    private Reply poll(Machine node, String shown, String command, Duration patience) {
        cluster.timeline().add("admin " + shown + ", at " + node);
        long deadline = cluster.scheduler().nowNanos() + patience.toNanos();
        Reply reply = ask(node, command);
        boolean hasBegun = reply.hasBegun();
        while (reply.isUnderWay() && cluster.scheduler().nowNanos() < deadline) {
            cluster.scheduler().sleep(POLL_MILLIS);
            reply = ask(node, command);
        }
        cluster.timeline().add("admin " + shown.split(" ", 2)[0] + " returns " + reply);
        return new Reply(reply.response(), hasBegun);
    }
}
