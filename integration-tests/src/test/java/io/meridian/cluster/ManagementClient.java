// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A client of one node's management API.
 *
 * @param headers sent with every request
 */
public record ManagementClient(String url, Map<String, String> headers) {
    /**
     * Settings for {@link ClusterPlan#with}: the accounts alice, bob and carol, and the operators root and viewer. Each
     * one's key is its name followed by "-key". Further lines that are indented by two spaces extend "management".
     */
    public static final String SETTINGS = """
            operators:
              root: {token: root-key, role: admin}
              viewer: {token: viewer-key, role: operate}
            proxies: {trusted: 127.0.0.1, console: x-forwarded-for}
            management:
              token-key: a-key-for-tests-0123456789-0123456789
              accounts:
                alice: {key: alice-key, email: alice@example.com}
                bob: {key: bob-key}
                carol: {key: carol-key}""";

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** An HTTP response. */
    public record Answer(int status, String body, java.net.http.HttpHeaders headers) {
        public JsonNode json() {
            try {
                return MAPPER.readTree(body);
            } catch (JsonProcessingException malformed) {
                throw new AssertionError("status " + status + " without JSON: " + body, malformed);
            }
        }

        /** Returns the result of a request that must have succeeded. */
        public JsonNode ok() {
            assertThat(status).as(body).isEqualTo(200);
            return json();
        }

        /** Asserts that the request failed with this status, and with an error that contains this text. */
        public void fails(int expected, String text) {
            assertThat(status).as(body).isEqualTo(expected);
            assertThat(json().path("error").asText()).contains(text);
        }
    }

    /** Logs in as one of the accounts or operators of {@link #SETTINGS}. */
    public static ManagementClient of(LocalCluster cluster, String node, String name) {
        return new ManagementClient(cluster.consoleUrl(node), Map.of()).as(name, name + "-key");
    }

    public ManagementClient as(String name, String key) {
        byte[] pair = (name + ":" + key).getBytes(StandardCharsets.UTF_8);
        return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    public ManagementClient with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new ManagementClient(url, more);
    }

    /** The same caller at another node. */
    public ManagementClient at(String otherUrl) {
        return new ManagementClient(otherUrl, headers);
    }

    public Answer get(String path) {
        return send("GET", path, "");
    }

    public Answer post(String path, String body) {
        return send("POST", path, body);
    }

    public Answer delete(String path) {
        return send("DELETE", path, "");
    }

    /** Sends a request; single quotes in the body stand for double ones. */
    public Answer send(String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        headers.forEach(request::header);
        try {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body(), response.headers());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    /** Creates a database with its home in "us". */
    public JsonNode create(String label) {
        return create(label, "");
    }

    /** The same with further fields, each after a comma. Retries while the cluster elects leaders. */
    public JsonNode create(String label, String moreFields) {
        ManagementClient repeatable = with("Idempotency-Key", UUID.randomUUID().toString());
        String body = "{'database_name':'" + label + "','primary_region':'us'" + moreFields + "}";
        List<Answer> answers = new ArrayList<>();
        Await.until(() -> "the creation of " + label + ": " + answers.getLast().body(), () -> {
            answers.add(repeatable.post("/v2/redis/database", body));
            return answers.getLast().status() < 503;
        });
        return answers.getLast().ok();
    }

    /** Returns the labels of the databases that this caller sees. */
    public List<String> labels() {
        return get("/v2/redis/databases").ok().findValuesAsText("database_name");
    }

    /** Returns the path of a database. */
    public static String pathOf(JsonNode database) {
        return "/v2/redis/database/" + idOf(database);
    }

    public static String idOf(JsonNode database) {
        return database.get("database_id").asText();
    }

    /** Sends a command to a database's advertised REST URL, with the token in one of its fields. */
    public static Answer rest(JsonNode database, String tokenField, String command) {
        return new ManagementClient(
                        database.get("rest_url").asText(),
                        Map.of(
                                "Authorization",
                                "Bearer " + database.get(tokenField).asText()))
                .post("/", command);
    }
}
