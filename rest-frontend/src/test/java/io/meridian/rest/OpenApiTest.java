// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static io.meridian.rest.JsonTree.list;
import static io.meridian.rest.JsonTree.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.rest.HttpPeer.Answer;
import io.meridian.rest.message.IdempotencyKey;
import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestFormat;
import io.meridian.rest.message.RestPaths;
import io.meridian.rest.signature.RequestNonce;
import io.meridian.router.testing.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The OpenAPI document is well formed, and matches the server's behaviour. */
@Timeout(60)
class OpenApiTest {
    private static final Set<String> METHODS =
            Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
    private static final Set<String> TYPES =
            Set.of("null", "boolean", "object", "array", "number", "string", "integer");
    private static final Pattern PLACE = Pattern.compile("\\{([^}]+)}");
    private static final String READ = "[[\"GET\",\"k\"]]";
    private static final String NULL_WORD = "[[\"GET\",null]]";
    private static final String LARGE = "v".repeat(RestFixture.REQUEST_MAX + 1);
    private static final String LARGE_HEADER = "X: " + "a".repeat(RestFixture.HEADER_MAX);

    private final RestFixture rest = RestFixture.start();
    private final Map<String, Object> document = fetched();

    @AfterEach
    void stop() {
        rest.close();
    }

    private Map<String, Object> fetched() {
        try (HttpPeer http = rest.connect()) {
            Answer answer = http.askWithoutToken("GET", "/openapi.json", "");
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.header("content-type")).isEqualTo("application/json; charset=utf-8");
            // An unauthenticated client may request it repeatedly without reading. One more copy above the write water
            // mark must stay within that client's bound.
            assertThat(answer.body().length()).isLessThan(15 * 1024);
            return object(JsonTree.parse(answer.body()));
        }
    }

    @Test
    void itIsOpenApi31() throws IOException {
        assertThat((String) document.get("openapi")).matches("3\\.1\\.\\d+");
        Map<String, Object> about = object(document.get("info"));
        assertThat((String) about.get("title")).isNotEmpty();
        assertThat(Files.readString(Path.of(System.getProperty("basedir", "."), "pom.xml")))
                .containsPattern("<version>" + about.get("version") + "(-SNAPSHOT)?</version>");

        Set<String> operations = new HashSet<>();
        object(document.get("paths")).forEach((path, item) -> {
            assertThat(path).startsWith("/");
            Map<String, Object> byMethod = object(item);
            assertThat(byMethod.keySet()).allMatch(key -> METHODS.contains(key) || key.equals("parameters"));
            byMethod.forEach((method, operation) -> {
                if (METHODS.contains(method)) {
                    assertThat(operations.add((String) object(operation).get("operationId")))
                            .isTrue();
                    assertValidOperation(path, byMethod, object(operation));
                }
            });
        });
        assertThat(operations).hasSizeGreaterThan(5);
        object(at("/components/securitySchemes"))
                .forEach(
                        (name, scheme) -> assertThat(object(scheme).get("type")).isIn("http", "apiKey"));
        Set<String> used = new TreeSet<>();
        assertReferencesResolve(document, used);
        object(document.get("components")).forEach((kind, parts) -> {
            if (!kind.equals("securitySchemes")) {
                object(parts).keySet().forEach(name -> assertThat(used).contains("#/components/" + kind + "/" + name));
            }
        });
    }

    private void assertValidOperation(String path, Map<String, Object> item, Map<String, Object> operation) {
        Set<String> places = new HashSet<>();
        for (Map<String, Object> parameter : parameters(item, operation)) {
            assertThat(parameter).containsKeys("name", "schema", "description");
            assertThat(parameter.get("in")).isIn("path", "query", "header");
            if ("path".equals(parameter.get("in"))) {
                assertThat(parameter.get("required")).isEqualTo(true);
                places.add((String) parameter.get("name"));
            }
        }
        Set<String> wanted = new HashSet<>();
        for (Matcher place = PLACE.matcher(path); place.find(); ) {
            wanted.add(place.group(1));
        }
        assertThat(places).isEqualTo(wanted);
        Map<String, Object> responses = object(operation.get("responses"));
        assertThat(responses).isNotEmpty();
        responses.forEach((status, response) -> {
            assertThat(status).matches("[1-5]\\d\\d|default");
            assertThat((String) resolved(response).get("description")).isNotEmpty();
            assertThat(object(resolved(response).get("content")).keySet()).allMatch(type -> type.contains("/"));
        });
        if (operation.containsKey("requestBody")) {
            assertThat(object(resolved(operation.get("requestBody")).get("content")))
                    .isNotEmpty();
        }
        for (Object requirement : list(operation.getOrDefault("security", document.get("security")))) {
            assertThat(object(at("/components/securitySchemes")).keySet())
                    .containsAll(object(requirement).keySet());
        }
    }

    /** Checks that every reference resolves, and that every schema uses valid JSON types. */
    private void assertReferencesResolve(Object tree, Set<String> used) {
        if (tree instanceof Map<?, ?> map) {
            if (map.get("$ref") instanceof String reference) {
                used.add(reference);
                assertThat(at(reference.substring(1))).isNotNull();
            }
            Object type = map.get("type");
            if (type instanceof List<?> types) {
                assertThat(types).allMatch(TYPES::contains);
            }
            map.values().forEach(part -> assertReferencesResolve(part, used));
        } else if (tree instanceof List<?> items) {
            items.forEach(part -> assertReferencesResolve(part, used));
        }
    }

    @Test
    void itHasEveryPath() {
        assertThat(object(document.get("paths")).keySet())
                .containsExactlyInAnyOrder(
                        "/",
                        "/{command}/{argument}",
                        "/subscribe/{channel}",
                        "/stream/{key}",
                        "/monitor",
                        "/graphql",
                        RestPaths.PIPELINE,
                        RestPaths.TRANSACTION,
                        RestPaths.LIVE,
                        RestPaths.READY,
                        RestPaths.DESCRIPTION);
    }

    /** One request for each status of each operation. */
    private Map<String, Function<HttpPeer, Answer>> requests() {
        Map<String, Function<HttpPeer, Answer>> all = new LinkedHashMap<>();
        all.put("command 200", http -> http.post("/", "[\"GET\",\"k\"]"));
        all.put("command 400", http -> http.post("/", "[\"INCR\",\"text\"]"));
        all.put("command 401", http -> http.askWithoutToken("POST", "/", "[\"PING\"]"));
        all.put("command 413", http -> http.post("/", "[\"SET\",\"k\",\"" + LARGE + "\"]"));
        all.put("command 503", _ -> withoutLeader(http -> http.post("/", "[\"SET\",\"k\",\"v\"]")));
        all.put("command default", http -> http.post("/", "[\"PING\"]", LARGE_HEADER));
        all.put("commandInPath 200", http -> http.ask("GET", "/lrange/list/0/-1", ""));
        all.put("commandInPath 400", http -> http.ask("GET", "/incr/text", ""));
        all.put("commandInPath 401", http -> http.askWithoutToken("GET", "/get/k", ""));
        all.put("commandInPath 503", _ -> withoutLeader(http -> http.ask("GET", "/set/k/v", "")));
        all.put("commandInPath default", http -> http.ask("GET", "/get/k", "", LARGE_HEADER));
        all.put("commandInPathWithBody 200", http -> http.ask("POST", "/get", "k"));
        all.put("commandInPathWithBody 400", http -> http.ask("POST", "/incr", "text"));
        all.put("commandInPathWithBody 401", http -> http.askWithoutToken("POST", "/get", "k"));
        all.put("commandInPathWithBody 413", http -> http.ask("POST", "/set/k", LARGE));
        all.put("commandInPathWithBody 503", _ -> withoutLeader(http -> http.ask("POST", "/set/k", "v")));
        all.put("commandInPathWithBody default", http -> http.ask("POST", "/get", "k", LARGE_HEADER));
        all.put("subscribe 401", http -> http.askWithoutToken("POST", "/subscribe/chat", ""));
        all.put("subscribe default", http -> http.ask("POST", "/subscribe/chat", "", LARGE_HEADER));
        all.put("stream 400", http -> http.ask("GET", "/stream/text", ""));
        all.put("stream 401", http -> http.askWithoutToken("GET", "/stream/list", ""));
        all.put("stream default", http -> http.ask("GET", "/stream/list", "", LARGE_HEADER));
        all.put("monitor 401", http -> http.askWithoutToken("POST", "/monitor", ""));
        all.put("monitor default", http -> http.ask("POST", "/monitor", "", LARGE_HEADER));
        all.put("pipeline 200", http -> http.post("/pipeline", "[[\"NOSUCH\"],[\"GET\",\"k\"]]"));
        all.put("pipeline 400", http -> http.post("/pipeline", NULL_WORD));
        all.put("pipeline 401", http -> http.askWithoutToken("POST", "/pipeline", READ));
        all.put("pipeline 413", http -> http.post("/pipeline", "[\"" + LARGE.repeat(10) + "\"]"));
        all.put("pipeline default", http -> http.post("/pipeline", READ, LARGE_HEADER));
        all.put("transaction 200", http -> http.post("/multi-exec", READ));
        all.put("transaction 400", http -> http.post("/multi-exec", NULL_WORD));
        all.put("transaction 401", http -> http.askWithoutToken("POST", "/multi-exec", READ));
        all.put("transaction 413", http -> http.post("/multi-exec", "[\"" + LARGE.repeat(10) + "\"]"));
        all.put("transaction 503", _ -> withoutLeader(http -> http.post("/multi-exec", "[[\"SET\",\"k\",\"v\"]]")));
        all.put("transaction default", http -> http.post("/multi-exec", READ, LARGE_HEADER));
        all.put("graphql 401", http -> http.askWithoutToken("POST", "/graphql", "{}"));
        all.put("graphql default", http -> http.post("/graphql", "{}", LARGE_HEADER));
        all.put("livez 200", http -> http.askWithoutToken("GET", "/livez", ""));
        all.put("livez 503", http -> http.askWithoutToken("GET", "/livez?sync", ""));
        all.put("readyz 200", http -> http.askWithoutToken("GET", "/readyz", ""));
        all.put("readyz 503", http -> http.askWithoutToken("GET", "/readyz?sync&timeout=5s", ""));
        all.put("openapi 200", http -> http.askWithoutToken("GET", "/openapi.json", ""));
        return all;
    }

    @Test
    void eachStatusOfEachOperationIsAnsweredAsDescribed() {
        try (HttpPeer http = rest.connect()) {
            http.ask("GET", "/set/text/x", "");
            http.ask("GET", "/rpush/list/a/b", "");
        }
        Map<String, Function<HttpPeer, Answer>> requests = requests();
        Set<String> described = new TreeSet<>();
        operations().forEach((id, operation) -> {
            Map<String, Object> responses = object(operation.get("responses"));
            responses.forEach((status, response) -> {
                String name = id + " " + status;
                if (name.matches("(subscribe|stream|monitor) 200")) {
                    return; // These responses never end; the tests in the events package cover them.
                }
                if (name.matches("graphql [24]00")) {
                    return; // Another module answers these; the server's GraphQL tests cover them.
                }
                described.add(name);
                assertThat(requests).as("a request that is answered so").containsKey(name);
                try (HttpPeer http = rest.connect()) {
                    assertAsDocumented(
                            name,
                            Objects.requireNonNull(requests.get(name)).apply(http),
                            responses.keySet(),
                            resolved(response));
                }
            });
        });
        assertThat(described).isEqualTo(new TreeSet<>(requests.keySet()));
    }

    private void assertAsDocumented(String name, Answer answer, Set<String> statuses, Map<String, Object> response) {
        String status = String.valueOf(answer.status());
        if (name.endsWith("default")) {
            assertThat(statuses).as(name).doesNotContain(status);
        } else {
            assertThat(name).endsWith(" " + status);
        }
        String type = answer.header("content-type").replaceFirst(";.*", "");
        Map<String, Object> content = object(response.get("content"));
        assertThat(content).as(name).containsKey(type);
        if (type.equals("application/json")) {
            Object body = JsonTree.parse(answer.body());
            assertThat(conforms(body, object(content.get(type)).get("schema")))
                    .as(name + ": " + answer.body())
                    .isTrue();
        }
        Set<String> headers = new TreeSet<>();
        object(response.getOrDefault("headers", Map.of()))
                .keySet()
                .forEach(header -> headers.add(header.toLowerCase(Locale.ROOT)));
        Set<String> sent = new TreeSet<>(answer.headers().keySet());
        sent.removeIf(header -> !header.matches("(upstash|meridian)-.*|retry-after"));
        assertThat(sent).as(name).isEqualTo(headers);
    }

    @Test
    void eachRequestHeaderHasTheDocumentedEffect() {
        Map<String, List<Object>> values = new LinkedHashMap<>();
        operations().values().stream()
                .flatMap(operation -> parameters(Map.of(), operation).stream())
                .filter(parameter -> "header".equals(parameter.get("in")))
                .forEach(parameter -> values.put(
                        String.valueOf(parameter.get("name")).toLowerCase(Locale.ROOT),
                        examples(object(parameter.get("schema")))));
        assertThat(values.keySet())
                .containsExactlyInAnyOrder(
                        RestFormat.ENCODING.toString(),
                        RestFormat.REQUEST_ENCODING.toString(),
                        RestFormat.RESPONSE_FORMAT.toString(),
                        ResponseEncoder.SYNC_TOKEN.toString(),
                        IdempotencyKey.NAME.toString(),
                        RequestNonce.HEADER,
                        RequestSettings.CONSISTENCY.toString());
        try (HttpPeer http = rest.connect()) {
            http.ask("GET", "/set/k/v", "");
            values.forEach((name, allowed) -> {
                for (Object value : allowed) {
                    assertThat(http.ask("GET", "/get/k", "", name + ": " + value)
                                    .status())
                            .isEqualTo(200);
                }
                String none = name + ": none-of-these";
                boolean isStrict = name.equals(RestFormat.RESPONSE_FORMAT.toString())
                        || name.equals(RestFormat.REQUEST_ENCODING.toString())
                        || name.equals(RequestNonce.HEADER)
                        || name.equals(RequestSettings.CONSISTENCY.toString());
                assertThat(http.ask("GET", "/get/k", "", none).status()).isEqualTo(isStrict ? 400 : 200);
            });
            assertThat(http.ask("GET", "/get/k", "", "Upstash-Encoding: base64").body())
                    .isEqualTo("{\"result\":\"dg==\"}");
            assertThat(http.ask("GET", "/get/k", "", "Upstash-Response-Format: resp2")
                            .header("content-type"))
                    .isEqualTo("application/octet-stream");
            assertThat(http.ask("GET", "/get/k", "", "Upstash-Sync-Token: x").header("meridian-consistency"))
                    .isEqualTo("session");
            assertThat(http.ask("GET", "/get/k", "", "Meridian-Consistency: linearizable")
                            .header("meridian-consistency"))
                    .isEqualTo("linearizable");
            assertThat(http.askWithoutToken("GET", "/get/k?_token=" + SingleNode.TOKEN, "")
                            .status())
                    .isEqualTo(200);
        }
    }

    /** The values that a schema allows. For a pattern, one value that must match it. */
    private static List<Object> examples(Map<String, Object> schema) {
        List<Object> all = new ArrayList<>(list(schema.getOrDefault("enum", List.of())));
        list(schema.getOrDefault("anyOf", List.of())).forEach(choice -> all.addAll(examples(object(choice))));
        if (schema.get("pattern") instanceof String pattern) {
            assertThat("bounded=500").matches(pattern);
            all.add("bounded=500");
        }
        return all;
    }

    private static Answer withoutLeader(Function<HttpPeer, Answer> request) {
        try (RestFixture leaderless = RestFixture.withoutLeader();
                HttpPeer http = leaderless.connect()) {
            return request.apply(http);
        }
    }

    private Map<String, Map<String, Object>> operations() {
        Map<String, Map<String, Object>> all = new LinkedHashMap<>();
        object(document.get("paths"))
                .values()
                .forEach(item -> object(item).forEach((method, operation) -> {
                    if (METHODS.contains(method)) {
                        all.put((String) object(operation).get("operationId"), object(operation));
                    }
                }));
        return all;
    }

    private List<Map<String, Object>> parameters(Map<String, Object> item, Map<String, Object> operation) {
        List<Map<String, Object>> all = new ArrayList<>();
        list(item.getOrDefault("parameters", List.of())).forEach(parameter -> all.add(resolved(parameter)));
        list(operation.getOrDefault("parameters", List.of())).forEach(parameter -> all.add(resolved(parameter)));
        return all;
    }

    private Map<String, Object> resolved(@Nullable Object part) {
        return object(part).get("$ref") instanceof String reference ? object(at(reference.substring(1))) : object(part);
    }

    /** Resolves a JSON pointer. The document uses no escapes in pointers. */
    private Object at(String pointer) {
        Object part = document;
        for (String name : pointer.substring(1).split("/", -1)) {
            part = Objects.requireNonNull(object(part).get(name), pointer);
        }
        return part;
    }

    /** Validates against the subset of JSON Schema that the document uses. */
    private boolean conforms(@Nullable Object value, @Nullable Object schema) {
        Map<String, Object> rules = resolved(schema);
        if (rules.get("anyOf") instanceof List<?> choices
                && choices.stream().noneMatch(choice -> conforms(value, choice))) {
            return false;
        }
        Object type = rules.get("type");
        List<?> types = type instanceof List<?> several ? several : type == null ? List.of() : List.of(type);
        if (!types.isEmpty() && types.stream().noneMatch(one -> isOf(value, one))) {
            return false;
        }
        if (value instanceof List<?> items && rules.containsKey("items")) {
            return items.stream().allMatch(item -> conforms(item, rules.get("items")));
        }
        if (value instanceof Map<?, ?> members && rules.containsKey("properties")) {
            Map<String, Object> properties = object(rules.get("properties"));
            return members.keySet().containsAll(list(rules.get("required")))
                    && members.entrySet().stream()
                            .allMatch(member -> properties.containsKey((String) member.getKey())
                                    && conforms(member.getValue(), properties.get((String) member.getKey())));
        }
        return true;
    }

    private static boolean isOf(@Nullable Object value, Object type) {
        return switch ((String) type) {
            case "object" -> value instanceof Map;
            case "array" -> value instanceof List;
            case "string" -> value instanceof String;
            case "integer" -> value instanceof Long;
            case "number" -> value instanceof Number;
            case "boolean" -> value instanceof Boolean;
            default -> Objects.equals(value, JsonTree.NULL);
        };
    }
}
