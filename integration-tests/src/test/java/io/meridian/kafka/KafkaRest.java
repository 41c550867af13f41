// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client of the REST API for topics that repeats nothing. Its JSON may have single quotes. */
record KafkaRest(String url, Map<String, String> headers) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final JsonMapper JSON = new JsonMapper();

    /** A response. */
    record Answer(int status, String text, HttpHeaders headers) {
        JsonNode json() {
            try {
                return JSON.readTree(text);
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }

        JsonNode ok() {
            assertThat(status).as(text).isEqualTo(200);
            return json();
        }

        /** A field of each element. */
        List<String> each(String field) {
            return ok().valueStream()
                    .map(element -> element.get(field).asText())
                    .toList();
        }

        void assertError(int expected, String part) {
            assertThat(status).as(text).isEqualTo(expected);
            assertThat(json().path("status").asInt()).as(text).isEqualTo(expected);
            assertThat(json().path("error").asText()).contains(part);
        }
    }

    /** The default user of the default database. */
    static KafkaRest of(LocalCluster cluster, String node) {
        return new KafkaRest(cluster.restUrl(node), Map.of())
                .as("default", LocalCluster.token(cluster.plan().regions().getFirst()));
    }

    KafkaRest as(String user, String password) {
        return with(
                "Authorization",
                "Basic "
                        + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8)));
    }

    KafkaRest with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new KafkaRest(url, more);
    }

    KafkaRest fromEarliest() {
        return with("Kafka-Auto-Offset-Reset", "earliest");
    }

    KafkaRest withoutAutoCommit() {
        return with("Kafka-Enable-Auto-Commit", "false");
    }

    KafkaRest repeatingUncommitted() {
        return with("Kafka-Repeat-Uncommitted", "true");
    }

    Answer get(String path) {
        return send("GET", path, "");
    }

    Answer post(String path, String json) {
        return send("POST", path, json.replace('\'', '"'));
    }

    Answer send(String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        HttpResponse<String> response = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return new Answer(response.statusCode(), response.body(), response.headers());
    }

    void produce(String topic, int partition, String... values) {
        var _ = post(
                        "/produce/" + topic,
                        Stream.of(values)
                                .map(value -> "{'partition':%d,'value':'%s'}".formatted(partition, value))
                                .collect(Collectors.joining(",", "[", "]")))
                .ok();
    }

    /** One call of an instance, given as {@code group/name}. */
    List<String> consume(String instance, String topic, long timeoutMillis) {
        return get("/consume/" + instance + "/" + topic + "?timeout=" + timeoutMillis)
                .each("value");
    }

    /** Calls an instance until it has returned at least this many values. */
    List<String> consumeAtLeast(int count, String instance, String topic) {
        List<String> values = new ArrayList<>();
        Await.until(() -> count + " records, but got " + values, () -> {
            values.addAll(consume(instance, topic, 500));
            return values.size() >= count;
        });
        return values;
    }

    long committed(String instance, String topic, int partition) {
        return post("/committed/" + instance, "{'topic':'%s','partition':%d}".formatted(topic, partition))
                .ok()
                .get(0)
                .get("offset")
                .asLong();
    }

    /** The partitions that the listing shows for an instance; empty if it is not listed. */
    Optional<List<Integer>> partitionsOf(String group, String instance) {
        return get("/consumers")
                .ok()
                .valueStream()
                .filter(each -> each.get("name").asText().equals(group))
                .flatMap(each -> each.get("instances").valueStream())
                .filter(each -> each.get("name").asText().equals(instance))
                .map(each -> each.findValues("partitions").stream()
                        .flatMap(JsonNode::valueStream)
                        .map(JsonNode::asInt)
                        .toList())
                .findFirst();
    }
}
