// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.simulation.cluster.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the nodes have kept of the writes that failovers lost.
 *
 * @param text the bytes of the files that an operator is told to read, as ISO 8859-1
 * @param areReplayed whether every replay has reported that it left nothing out
 */
public record LostWrites(String text, boolean areReplayed) {
    /** The exported messages and records. */
    private static final Pattern BASE64 = Pattern.compile("Base64\":\"([^\"]+)\"");

    /** The folders under {@code store/lost} and {@code store/kept}. */
    public static List<Path> foldersOf(Machine machine) {
        Path store = machine.disk().folder().resolve("store");
        return Stream.of("lost", "kept")
                .flatMap(parent -> list(store.resolve(parent)).stream())
                .toList();
    }

    public static LostWrites read(List<Machine> machines, boolean areReplayed) {
        StringBuilder text = new StringBuilder();
        try {
            for (Machine machine : machines) {
                for (Path folder : foldersOf(machine)) {
                    for (Path file : list(folder)) {
                        if (Files.isRegularFile(file)) {
                            text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
                        }
                    }
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        BASE64.matcher(text.toString())
                .results()
                .map(field -> Base64.getDecoder().decode(field.group(1)))
                .forEach(bytes -> text.append(new String(bytes, StandardCharsets.ISO_8859_1)));
        return new LostWrites(text.toString(), areReplayed);
    }

    private static List<Path> list(Path folder) {
        String[] names = folder.toFile().list();
        return names == null ? List.of() : Stream.of(names).map(folder::resolve).toList();
    }

    boolean has(String value) {
        return text.contains(value);
    }
}
