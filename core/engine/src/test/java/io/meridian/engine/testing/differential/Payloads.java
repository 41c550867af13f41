// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** DUMP payloads from Redis by name, one for each current or former encoding. */
public final class Payloads {
    public static final Map<String, Bytes> ALL = read();

    private Payloads() {}

    /** The payload with this name, which must exist. */
    public static Bytes named(String name) {
        return Objects.requireNonNull(ALL.get(name), name);
    }

    private static Map<String, Bytes> read() {
        Map<String, Bytes> all = new LinkedHashMap<>();
        try (InputStream file = Objects.requireNonNull(Payloads.class.getResourceAsStream("payloads.txt"))) {
            new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> all.put(words[0], Bytes.of(HexFormat.of().parseHex(words[1]))));
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
        return all;
    }
}
