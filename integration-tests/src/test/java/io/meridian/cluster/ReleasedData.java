// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.meridian.engine.Bytes;
import io.meridian.engine.testing.differential.RespValue;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** An unpacked fixture: data directories written by a release, and the replies that the release gave from them. */
public record ReleasedData(Path folder) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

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
                    assertThat((Object) json(client.send(args)))
                            .as("%s at %s: %s", database.getKey(), address, check.get(0))
                            .isEqualTo(check.get(1));
                }
            }
        }
    }

    private static JsonNode json(RespValue reply) {
        return switch (reply) {
            case RespValue.Nil _ -> JSON.nullNode();
            case RespValue.Bulk bulk -> JSON.textNode(new String(bulk.bytes().toArray(), StandardCharsets.ISO_8859_1));
            case RespValue.Items array ->
                JSON.arrayNode()
                        .addAll(array.items().stream().map(ReleasedData::json).toList());
            default -> JSON.textNode(Client.text(reply));
        };
    }
}
