// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.Map;

/** Sends GraphQL requests to one node. In documents and JSON, a backtick stands for a double quote. */
record GraphqlClient(Rest rest, Map<String, String> headers) {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    record Result(Rest.Response response) {
        JsonNode json() {
            return parse(response.body());
        }

        /** The data of a request without errors. */
        JsonNode data() {
            assertThat(response.status()).as(response.body()).isEqualTo(200);
            assertThat(json().has("errors")).as(response.body()).isFalse();
            return json().get("data");
        }

        /** Asserts the data, and the order of its members. */
        void hasData(String expected) {
            assertThat(data()).hasToString(parse(quoted(expected)).toString());
        }

        /** Asserts that the request failed as a whole. */
        void isRefused(int status, String code, String text) {
            assertThat(response.status()).as(response.body()).isEqualTo(status);
            assertThat(json().has("data")).isFalse();
            assertThat(json().at("/errors/0/message").asText()).contains(text);
            assertThat(json().at("/errors/0/extensions/code").asText()).isEqualTo(code);
        }
    }

    static GraphqlClient of(LocalCluster cluster, String node, String token) {
        return new GraphqlClient(new Rest(HTTP, cluster.restUrl(node) + "/graphql", token), Map.of());
    }

    GraphqlClient with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new GraphqlClient(rest, more);
    }

    Result run(String document) {
        return run(document, "null");
    }

    Result run(String document, String variables) {
        return post(body(document, variables));
    }

    Result post(String body) {
        return new Result(rest.send(quoted(body), headers));
    }

    static String body(String document, String variables) {
        return MAPPER.createObjectNode()
                .put("query", quoted(document))
                .set("variables", parse(quoted(variables)))
                .toString();
    }

    static String quoted(String text) {
        return text.replace('`', '"');
    }

    private static JsonNode parse(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (JsonProcessingException malformed) {
            throw new AssertionError("not JSON: " + json, malformed);
        }
    }
}
