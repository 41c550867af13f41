// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.testing.differential.RespValue;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** An unpacked fixture: data directories written by a release, and the replies that the release gave from them. */
public record ReleasedData(Path folder) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String DIGEST = "sha256:";

    /** Unpacks an archive of the resources, whose README describes how each was made. */
    public static ReleasedData unpack(String name, Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(ReleasedData.class.getResourceAsStream("/released-data/" + name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = folder.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? path : Objects.requireNonNull(path.getParent()));
                if (!entry.isDirectory()) {
                    Files.copy(zip, path);
                }
            }
        }
        return new ReleasedData(folder);
    }

    /** Asserts that a node gives all the recorded replies. */
    public void assertServedAt(SocketAddress address, String user) throws IOException {
        JsonNode byToken =
                new ObjectMapper().readTree(folder.resolve("expected.json").toFile());
        assertThat(byToken).isNotEmpty();
        for (Map.Entry<String, JsonNode> database : byToken.properties()) {
            try (Client client = Client.open("upgraded", address, 2, user, database.getKey())) {
                for (JsonNode check : database.getValue()) {
                    Bytes[] args = check.get(0)
                            .valueStream()
                            .map(word -> Bytes.of(word.asText().getBytes(StandardCharsets.ISO_8859_1)))
                            .toArray(Bytes[]::new);
                    assertThat((Object) json(client.send(args), check.get(1)))
                            .as("%s at %s: %s", database.getKey(), address, check.get(0))
                            .isEqualTo(check.get(1));
                }
            }
        }
    }

    /**
     * Asserts that a node gives all the recorded HTTP responses.
     *
     * @param urls by the name of the port
     */
    public void assertResponsesAt(Map<String, String> urls) throws IOException {
        JsonNode checks =
                new ObjectMapper().readTree(folder.resolve("responses.json").toFile());
        assertThat(checks).isNotEmpty();
        for (JsonNode check : checks) {
            String url = Objects.requireNonNull(urls.get(check.get(0).asText()));
            ManagementClient.Answer answer = new ManagementClient(
                            url, Map.of("Authorization", check.get(1).asText()))
                    .send(
                            check.get(2).asText(),
                            check.get(3).asText(),
                            check.get(4).asText());
            JsonNode recorded = check.get(6);
            JsonNode found = recorded.isTextual() ? JSON.textNode(answer.body()) : answer.json();
            assertThat(answer.status() == check.get(5).asInt() && includes(found, recorded))
                    .as("%s: found %d %s", check, answer.status(), found)
                    .isTrue();
        }
    }

    /** A later release may add fields to a response. */
    public static boolean includes(JsonNode found, JsonNode recorded) {
        if (recorded.isObject() && found.isObject()) {
            return recorded.propertyStream().allMatch(field -> includes(found.path(field.getKey()), field.getValue()));
        }
        if (recorded.isArray() && found.isArray() && recorded.size() == found.size()) {
            return IntStream.range(0, found.size()).allMatch(i -> includes(found.get(i), recorded.get(i)));
        }
        return (recorded.isNumber() && found.isNumber())
                ? recorded.decimalValue().compareTo(found.decimalValue()) == 0
                : recorded.equals(found);
    }

    /** A long string is recorded as its digest. */
    private static JsonNode json(RespValue reply, JsonNode recorded) {
        return switch (reply) {
            case RespValue.Nil _ -> JSON.nullNode();
            case RespValue.Bulk bulk
            when recorded.asText().startsWith(DIGEST) -> JSON.textNode(DIGEST + AclUser.digestOf(bulk.bytes()));
            case RespValue.Bulk bulk -> JSON.textNode(new String(bulk.bytes().toArray(), StandardCharsets.ISO_8859_1));
            case RespValue.Items array ->
                JSON.arrayNode()
                        .addAll(IntStream.range(0, array.items().size())
                                .mapToObj(i -> json(array.items().get(i), recorded.path(i)))
                                .toList());
            default -> JSON.textNode(Client.text(reply));
        };
    }
}
