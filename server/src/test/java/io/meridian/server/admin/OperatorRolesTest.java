// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operator;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.http.Peer;
import io.meridian.metadata.AccessToken;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which credentials authorize which admin operations. */
final class OperatorRolesTest {
    private static final Optional<AccessToken> SECRET = Optional.of(AccessToken.of("of-peers"));
    private static final List<Operator> NAMED = List.of(
            new Operator("monitor", AccessToken.of("r"), Operation.Role.READ),
            new Operator("on-call", AccessToken.of("o"), Operation.Role.OPERATE),
            new Operator("root", AccessToken.of("a"), Operation.Role.ADMIN));

    @Test
    void eachRoleIncludesTheLowerOnes() {
        Operators operators = new Operators(SECRET, NAMED);

        assertThat(statuses(operators, "Bearer r")).containsExactly(200, 403, 403);
        assertThat(statuses(operators, "Bearer o")).containsExactly(200, 200, 403);
        assertThat(statuses(operators, "bearer a")).containsExactly(200, 200, 200);
    }

    @Test
    void peerSecretAuthorizesEverything() {
        Operators operators = new Operators(SECRET, NAMED);

        assertThat(statuses(operators, Operators.credential(SECRET))).containsOnly(200);
        assertThat(statuses(operators, "Bearer of-peers")).containsOnly(200);
    }

    @Test
    void digestOfAnOperatorsTokenIsNotAccepted() {
        assertThat(statuses(
                        new Operators(SECRET, NAMED),
                        "Bearer " + AccessToken.of("a").sha256()))
                .containsOnly(401);
    }

    @Test
    void anonymousAccessWorksOnlyWithoutOperatorsAndPeerSecret() {
        assertThat(statuses(new Operators(Optional.empty(), List.of()), "Bearer none"))
                .containsOnly(200);
        assertThat(statuses(new Operators(Optional.empty(), NAMED), "Bearer none"))
                .containsOnly(401);
        assertThat(statuses(new Operators(SECRET, List.of()), "Bearer none")).containsOnly(401);
    }

    @Test
    void invalidAuthorizationHeadersAreRejected() {
        for (Operators operators : List.of(new Operators(SECRET, NAMED), new Operators(Optional.empty(), List.of()))) {
            for (String header : new String[] {null, "", "Bearer", "Bearer ", "a", "Basic a", "Bearer b"}) {
                assertThat(statuses(operators, header)).as(header).containsOnly(401);
            }
        }
    }

    @Test
    void errorDistinguishesAWrongTokenFromAMissingOne() {
        Operators operators = new Operators(SECRET, NAMED);

        assertThat(operators.authenticationError(null))
                .startsWith("an operator's token or the cluster's peer secret is required");
        assertThat(operators.authenticationError(Operators.credential(Optional.empty())))
                .startsWith("an operator's token or the cluster's peer secret is required");
        assertThat(operators.authenticationError("Bearer mistyped"))
                .contains("is wrong")
                .doesNotContain("mistyped");
        assertThat(new Operators(Optional.empty(), List.of()).authenticationError("Bearer a"))
                .endsWith("omit it");
    }

    @Test
    void remotePlainTextIsAllowedForProbesAndMetricsOnly() {
        AdminEndpoints endpoints = endpoints(new Operators(SECRET, NAMED));
        Peer plain = AdminRequests.from("10.0.0.7", 4711);

        assertThat(status(endpoints, HttpMethod.POST, "/read", plain, "Bearer a"))
                .isEqualTo(403);
        assertThat(status(endpoints, HttpMethod.GET, "/readyz", plain, "Bearer a"))
                .isEqualTo(200);
        assertThat(status(endpoints, HttpMethod.GET, "/metrics", plain, "Bearer a"))
                .isEqualTo(200);
    }

    /** Returns the HTTP status of one operation per role, from the lowest role to the highest. */
    private static List<Integer> statuses(Operators operators, @Nullable String authorization) {
        AdminEndpoints endpoints = endpoints(operators);
        Peer caller = AdminRequests.from("127.0.0.1", 4711);
        return Stream.of(Operation.Role.values())
                .map(right -> status(endpoints, HttpMethod.POST, "/" + right, caller, authorization))
                .toList();
    }

    private static AdminEndpoints endpoints(Operators operators) {
        OperationRegistry operations = new OperationRegistry(operators, NodeClock.ofSystem());
        for (Operation.Role right : Operation.Role.values()) {
            operations.add(right.toString(), right, _ -> Outcome.done("done"));
        }
        return new AdminEndpoints(new Health(), () -> "", operations, true);
    }

    private static int status(
            AdminEndpoints endpoints, HttpMethod method, String uri, Peer caller, @Nullable String authorization) {
        return AdminRequests.send(endpoints, caller, method, uri, authorization)
                .status()
                .code();
    }
}
