// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Caller;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationAudit;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operator;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.AccessToken;
import io.meridian.router.audit.AuditEvent;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OperationAuditTest {
    private final List<AuditEvent> events = new CopyOnWriteArrayList<>();
    private final OperationRegistry operations = new OperationRegistry(
            new Operators(Optional.empty(), List.of(new Operator("ada", AccessToken.of("t"), Operation.Role.OPERATE))),
            events::add,
            NodeClock.ofSystem());
    private final AdminEndpoints endpoints = new AdminEndpoints(new Health(), () -> "", operations, false);
    private int port;

    @Test
    void polledOperationIsAuditedOnce() {
        AtomicInteger polls = new AtomicInteger();
        operations.add(
                "move",
                Operation.Role.OPERATE,
                _ -> polls.incrementAndGet() < 100 ? Outcome.inProgress("") : Outcome.done(""));

        for (int i = 0; i < 101; i++) {
            post("/move?to=eu&json", "t");
        }

        assertThat(audited())
                .containsExactly(
                        "ada|move to=eu|BEGUN|",
                        "ada|move to=eu|DONE|",
                        "ada|move to=eu|BEGUN|",
                        "ada|move to=eu|DONE|");
        assertThat(events.getFirst().from()).isEqualTo("10.0.0.7:1");
    }

    @ParameterizedTest
    @CsvSource({"transfer-leader, hand-over", "failover, fail-over", "switchover, switch-over"})
    void bothSpellingsRunTheOperationAndAreAuditedUnderOneName(String alias, String name) {
        operations.add(name, Operation.Role.OPERATE, _ -> Outcome.done(""));

        post("/" + alias, "t");
        post("/" + name, "t");
        post("/" + alias, "wrong");

        assertThat(audited())
                .containsExactly(
                        "ada|" + name + "|BEGUN|",
                        "ada|" + name + "|DONE|",
                        "ada|" + name + "|BEGUN|",
                        "ada|" + name + "|DONE|",
                        "|" + name + "|DENIED|no valid token");
    }

    @Test
    void chunkedResponseIsAuditedOnce() {
        operations.add(
                "fetch",
                Operation.Role.OPERATE,
                request -> request.required("piece").equals("2") ? Outcome.done("") : Outcome.inProgress(""));

        for (int piece = 0; piece <= 2; piece++) {
            post("/fetch?run=a&piece=" + piece, "t");
        }

        assertThat(audited()).containsExactly("ada|fetch run=a|BEGUN|", "ada|fetch run=a|DONE|");
    }

    @Test
    void abandonedOperationIsAuditedAgainWhenItIsResumed() {
        AtomicLong nanos = new AtomicLong();
        OperationAudit audit = new OperationAudit(events::add, nanos::get);
        AuditEvent action = OperationAudit.action("ada", new Caller("h:1", null, false), "move", Map.of());

        audit.recordStart(action);
        nanos.addAndGet(OperationAudit.IDLE_TIMEOUT_NANOS - 1);
        audit.recordStart(action);
        assertThat(events).hasSize(1);
        nanos.addAndGet(OperationAudit.IDLE_TIMEOUT_NANOS);
        audit.recordStart(action);
        assertThat(events).hasSize(2);
    }

    @Test
    void deniedAndFailedOperationsAreAudited() {
        operations.add("wipe", Operation.Role.ADMIN, _ -> Outcome.done(""));
        operations.add("look", Operation.Role.READ, request -> Outcome.done(request.required("at")));
        operations.add("break", Operation.Role.READ, _ -> {
            throw new IllegalStateException("a secret");
        });

        post("/wipe?all", "t");
        post("/wipe?all", "wrong");
        post("/set/k/v", "wrong");
        post("/look", "t");
        post("/break", "t");

        assertThat(audited())
                .containsExactly(
                        "ada|wipe all|DENIED|requires the role 'admin'",
                        "|wipe|DENIED|no valid token",
                        "||DENIED|no valid token",
                        "ada|look|REFUSED|wrong parameters",
                        "ada|break|UNKNOWN|IllegalStateException");
    }

    @Test
    void secretsInParametersAreRedacted() {
        operations.add("import", Operation.Role.OPERATE, _ -> Outcome.done("from hush"));

        post("/import?dry-run&from=redis://u:hu@sh@old:6379/0&password=hush&to=https://s3/b%3Fsig%3Dhush", "t");

        assertThat(audited())
                .containsExactly("ada|import dry-run from=redis://(redacted)@old:6379/0 password=(redacted)"
                        + " to=https://s3/b?(redacted)|DONE|");
    }

    private void post(String uri, String token) {
        AdminRequests.send(endpoints, AdminRequests.from("10.0.0.7", ++port), HttpMethod.POST, uri, "Bearer " + token);
    }

    private List<String> audited() {
        return events.stream()
                .map(event -> String.join(
                        "|", event.who(), event.what(), event.result().name(), event.reason()))
                .toList();
    }
}
