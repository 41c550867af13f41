// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Sends admin operations to the nodes of a cluster that has no peer secret. */
public final class Operator implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final LocalCluster cluster;
    private final String token;

    public Operator(LocalCluster cluster) {
        this(cluster, "none");
    }

    public Operator(LocalCluster cluster, String token) {
        this.token = token;
        this.cluster = cluster;
    }

    /** Posts an operation once, such as {@code promote?name=us-4}. */
    public HttpResponse<String> post(String node, String operation) {
        return send(HttpRequest.newBuilder(URI.create(cluster.adminUrl(node) + "/" + operation))
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build());
    }

    /** Repeats an operation until it succeeds, even if it is refused at first, and returns the final response body. */
    public String runUntilDone(String node, String operation) {
        AtomicReference<HttpResponse<String>> last = new AtomicReference<>(post(node, operation));
        Await.until(
                () -> operation + " succeeds; last response: " + last.get().body(),
                () -> last.get().statusCode() == 200
                        || last.updateAndGet(_ -> retry(node, operation)).statusCode() == 200);
        return last.get().body();
    }

    /** Polls an operation until it ends, which it must do as incomplete, and returns its report. */
    public String runUntilIncomplete(String node, String operation) {
        AtomicReference<HttpResponse<String>> last = new AtomicReference<>(post(node, operation));
        Await.until(
                () -> operation + " ends; last response: " + last.get().body(),
                () -> last.get().statusCode() == 200
                        || last.get().statusCode() == 424
                        || last.updateAndGet(_ -> retry(node, operation)).statusCode() == 424);
        assertThat(last.get().statusCode()).as(last.get().body()).isEqualTo(424);
        return last.get().body();
    }

    private HttpResponse<String> retry(String node, String operation) {
        // Pause as the CLI does, because every attempt queries all nodes.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        return post(node, operation);
    }

    /** Posts an operation that must be refused, and returns the reason. */
    public String refusal(String node, String operation) {
        HttpResponse<String> response = post(node, operation);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(409);
        return response.body();
    }

    /** Gets a page of the admin port, such as {@code readyz}. */
    public String read(String node, String page) {
        return send(HttpRequest.newBuilder(URI.create(cluster.adminUrl(node) + "/" + page))
                        .build())
                .body();
    }

    private HttpResponse<String> send(HttpRequest request) {
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
