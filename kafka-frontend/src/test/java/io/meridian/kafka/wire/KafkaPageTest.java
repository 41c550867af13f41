// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import static io.meridian.testkit.ReferencePage.row;
import static java.util.stream.Collectors.joining;

import io.meridian.kafka.KafkaApis;
import io.meridian.kafka.admin.TopicConfigDefinitions;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.group.GroupRequests;
import io.meridian.kafka.rest.RestEndpoint;
import io.meridian.testkit.ReferencePage;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/kafka.md from the declarations. {@code -Ddocs.update} rewrites the page. */
final class KafkaPageTest {
    @Test
    void pageMatchesTheDeclarations() throws IOException {
        ReferencePage.check("kafka.md", markdown());
    }

    // No handler runs, so the declarations need no node.
    @SuppressWarnings("NullAway")
    private static String markdown() {
        return """
                # Kafka reference

                <!-- Generated from KafkaApis, TopicConfigDefinitions and RestEndpoint by KafkaPageTest. -->

                The [guide](../guides/kafka.md) explains how to use topics, and [Limits](limits.md) has their bounds.

                ## Requests

                Any other request or version, and a malformed or oversized frame, closes the connection.

                | Request | Versions | Difference from Kafka |
                |---|---|---|
                %s
                ## Topic configs

                | Config | Default | Difference from Kafka |
                |---|---|---|
                %s
                ### Configs without effect

                These are checked, stored and shown, because tools set them.

                | Config | Default | Note |
                |---|---|---|
                %s
                ## REST routes

                The REST port serves these to [requests with HTTP Basic](../guides/kafka.md#kafka-over-http).
                Bodies are JSON, and an error is `{"error": text, "status": n}`.

                | Route | Description |
                |---|---|
                %s""".formatted(
                requests(KafkaApis.of(null, GroupRequests.of(null))),
                configs(true),
                configs(false),
                RestEndpoint.all(null, null).stream().map(KafkaPageTest::rowOf).collect(joining()));
    }

    private static String requests(List<KafkaApi> offered) {
        Map<String, String> rows = new TreeMap<>();
        for (KafkaApi api : new ApiTable(offered).all()) {
            rows.put(api.key().name, row(api.key().name, range(api.minVersion(), api.maxVersion()), api.note()));
        }
        SaslLogin.VERSIONS.forEach((key, newest) -> rows.put(key.name, row(key.name, range(0, newest), "")));
        return String.join("", rows.values());
    }

    private static String range(int min, int max) {
        return min == max ? Integer.toString(min) : min + "–" + max;
    }

    private static String configs(boolean haveEffect) {
        return TopicConfigDefinitions.ALL.stream()
                .filter(config -> config.hasEffect() == haveEffect)
                .map(config -> row("`" + config.name() + "`", config.defaultValue(), config.note()))
                .collect(joining());
    }

    private static String rowOf(RestEndpoint endpoint) {
        String methods =
                endpoint.methods().stream().map(HttpMethod::name).sorted().collect(joining(", "));
        return row("`" + methods + " " + endpoint.pattern().replace("...", "") + "`", endpoint.description());
    }
}
