// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Golden files: encodings that exist on disks and must stay readable.
 *
 * <p>{@code -Dgolden.update} rewrites them; the commit must then say why they may change.
 */
public final class Golden {
    private static final int BYTES_A_LINE = 32;

    private Golden() {}

    /** Fails unless the bytes equal the test resource {@code golden/NAME.hex}. */
    public static void assertSame(String name, Bytes actual) {
        if (isUpdated()) {
            StringBuilder text = new StringBuilder();
            for (int at = 0; at < actual.length(); at += BYTES_A_LINE) {
                int end = Math.min(actual.length(), at + BYTES_A_LINE);
                text.append(HexFormat.of().formatHex(actual.slice(at, end).toArray()))
                        .append('\n');
            }
            write(name + ".hex", text.toString());
        }
        assertThat(HexFormat.of().formatHex(actual.toArray()))
                .isEqualTo(HexFormat.of().formatHex(read(name)));
    }

    /** The bytes of the file {@code golden/NAME.hex}. */
    public static byte[] read(String name) {
        return HexFormat.of().parseHex(readText(name + ".hex").replaceAll("\\s", ""));
    }

    /** Fails unless the text equals a file in the {@code golden} folder; for output that is not a stored format. */
    public static void assertSameText(String file, String actual) {
        if (isUpdated()) {
            write(file, actual);
        }
        assertThat(actual).isEqualTo(readText(file));
    }

    /** The text of a file in the folder {@code golden}. */
    public static String readText(String file) {
        try (InputStream in = Golden.class.getResourceAsStream("/golden/" + file)) {
            assertThat(in).as("golden/" + file).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static boolean isUpdated() {
        return System.getProperty("golden.update") != null;
    }

    private static void write(String name, String text) {
        for (String root : new String[] {"src/test/resources", "target/test-classes"}) {
            Path file = Path.of(root, "golden", name);
            try {
                Files.createDirectories(file.getParent());
                Files.writeString(file, text);
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
