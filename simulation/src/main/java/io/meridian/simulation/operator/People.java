// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Signs people in, revokes their credentials, and checks that exactly the revoked ones stop working. */
public final class People {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Cluster cluster;
    private final History history;
    private final Http http;
    private final List<Revocation> revocations = new ArrayList<>();
    // The credentials from before the steps, which all regions and backups know, until a revocation is tried.
    private final Set<String> untouched = new TreeSet<>();
    // The sessions that began during the steps.
    private final Set<String> late = new TreeSet<>();
    // By credential: how often the cluster had been restored before its revocation. A later restore undoes that.
    private final Map<String, Integer> revoked = new LinkedHashMap<>();
    private String operator = "";

    /** A request, and the credentials that it ends. */
    private record Revocation(String caller, String request, Map<String, ?> body, List<String> ended) {}

    public People(Cluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
        this.http = new Http(cluster.network());
    }

    /** Gives an operator and two developers their sessions and keys, in a healthy cluster. */
    public void prepare() {
        operator = newSession(IdentityProvider.OPERATOR) + ".operator";
        String ada = newSession("ada");
        String adaElsewhere = newSession("ada");
        JsonNode adasKey = newKey(ada);
        String bob = newSession("bob");
        String bobsKey = newKey(bob).path("api_key").asText();
        String bobsAccount = succeed(node -> send(node, bob, "GET /v2/account", Map.of()))
                .path("name")
                .asText();

        revocations.add(new Revocation(adaElsewhere, "DELETE /v2/session/current", Map.of(), List.of(adaElsewhere)));
        revocations.add(new Revocation(
                ada,
                "DELETE /v2/api-key/" + adasKey.path("api_key_id").asText(),
                Map.of(),
                List.of(adasKey.path("api_key").asText())));
        revocations.add(new Revocation(
                operator, "PATCH /v2/accounts/" + bobsAccount, Map.of("disabled", true), List.of(bob, bobsKey)));
        untouched.addAll(List.of(operator, ada));
        revocations.forEach(revocation -> untouched.addAll(revocation.ended()));
    }

    private String newSession(String subject) {
        return succeed(node -> signIn(node, subject)).path("token").asText();
    }

    private JsonNode newKey(String session) {
        return succeed(node -> send(node, session, "POST /v2/api-key", Map.of("name", "ci")));
    }

    /** Repeats a request, at any node, until it succeeds. */
    private JsonNode succeed(Function<Machine, Http.Response> request) {
        AtomicReference<Http.Response> last = new AtomicReference<>();
        if (!cluster.scheduler()
                .await(
                        () -> {
                            last.set(request.apply(cluster.anyServing()));
                            return last.get().status() == 200;
                        },
                        TIMEOUT)) {
            throw Invariant.LIVENESS.violated("a healthy cluster answers a person with " + last.get());
        }
        return last.get().json();
    }

    /** Starts at any node, and finishes at this one. */
    private Http.Response signIn(Machine node, String subject) {
        Http.Response started = send(
                cluster.anyServing(), "", "POST /v2/sign-in/start", Map.of("redirect_uri", "https://console.example/"));
        if (started.status() != 200) {
            return started;
        }
        String callback = IdentityProvider.callback(started.json().path("url").asText(), subject);
        String verifier = started.json().path("verifier").asText();
        return send(node, "", "POST /v2/sign-in/finish", Map.of("callback_url", callback, "verifier", verifier));
    }

    private Http.Response send(Machine node, String credential, String request, Map<String, ?> body) {
        Http.Response response = http.send(
                node.address(Machine.CONSOLE_PORT),
                request,
                credential.isEmpty() ? List.of() : List.of("Authorization: Bearer " + credential),
                body.isEmpty() ? "" : Http.json(new TreeMap<>(body)),
                TIMEOUT);
        if (!request.startsWith("GET")) {
            cluster.timeline()
                    .add(request + " at " + node + " returns "
                            + (response.outcome() == Outcome.OK ? response.status() : response));
        }
        return response;
    }

    /** Tries one of the revocations, while a new person signs in twice at once. */
    public Http.Response revoke(Machine node, int choice) {
        for (Machine at : List.of(node, cluster.anyServing())) {
            cluster.scheduler().spawn(cluster.scheduler().harness(), "sign-in", () -> {
                Http.Response response = signIn(at, "cy");
                if (response.status() == 200 && response.json().has("token")) {
                    late.add(response.json().path("token").asText());
                }
            });
        }
        Revocation revocation = revocations.get(Math.floorMod(choice, revocations.size()));
        int restores = history.clusterRestores();
        revocation.ended().forEach(untouched::remove);
        Http.Response response = send(node, revocation.caller(), revocation.request(), revocation.body());
        if (response.outcome() == Outcome.OK) {
            revocation.ended().forEach(credential -> revoked.put(credential, restores));
        }
        return response;
    }

    /** Checks a cluster that has recovered. */
    public void requirePromises() {
        if (operator.isEmpty()) {
            return;
        }
        List<String> valid = new ArrayList<>(untouched);
        if (!history.hasFailover() && history.clusterRestores() == 0) {
            valid.addAll(late);
        }
        for (Machine node : cluster.serving()) {
            for (String credential : valid) {
                var _ = succeed(_ -> send(node, credential, "GET /v2/account", Map.of()));
            }
        }
        requireOneAccount("cy");
        revoked.forEach((credential, restores) -> {
            if (restores == history.clusterRestores() && !history.mayLoseConfirmed()) {
                cluster.serving().forEach(node -> requireRefused(node, credential));
            }
        });
    }

    /** Whatever became of a person's earlier attempts, a sign-in works, and creates no second account. */
    private void requireOneAccount(String subject) {
        var _ = newSession(subject);
        List<String> addresses = succeed(node -> send(node, operator, "GET /v2/accounts", Map.of()))
                .findValuesAsText("email");
        if (addresses.stream()
                        .filter(address -> address.startsWith(subject + "."))
                        .count()
                != 1) {
            throw Invariant.REVOCATIONS.violated(subject + " must have one account, but there are " + addresses);
        }
    }

    private void requireRefused(Machine node, String credential) {
        BooleanSupplier isRefused = () -> {
            int status = send(node, credential, "GET /v2/account", Map.of()).status();
            if (status == 200) {
                throw Invariant.REVOCATIONS.violated(node + " accepts the revoked credential " + credential);
            }
            return status == 401 || status == 429;
        };
        if (!cluster.scheduler().await(isRefused, TIMEOUT)) {
            throw Invariant.LIVENESS.violated(node + " does not decide on the credential " + credential);
        }
    }
}
