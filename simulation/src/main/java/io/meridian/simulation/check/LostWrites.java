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
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the nodes have kept of the writes that failovers lost.
 *
 * @param writes the bytes of the files of writes, as ISO 8859-1
 * @param exports the same for the exports of an old state, which no replay reads
 * @param held the names of the databases for which a replay has held writes back
 */
public record LostWrites(String writes, String exports, Set<String> held) {
    public static final LostWrites NONE = new LostWrites("", "", Set.of());

    private static final Pattern EXPORT = Pattern.compile("database-\\d+-old-.*");
    /** The exported messages and records. */
    private static final Pattern BASE64 = Pattern.compile("Base64\":\"([^\"]+)\"");

    /** The folders under {@code store/lost} and {@code store/kept}. */
    public static List<Path> foldersOf(Machine machine) {
        Path store = machine.disk().folder().resolve("store");
        return Stream.of("lost", "kept")
                .flatMap(parent -> list(store.resolve(parent)).stream())
                .toList();
    }

    public static LostWrites read(List<Machine> machines, Set<String> held) {
        return new LostWrites(
                textOf(machines, EXPORT.asMatchPredicate().negate()),
                textOf(machines, EXPORT.asMatchPredicate()),
                held);
    }

    private static String textOf(List<Machine> machines, Predicate<String> isWanted) {
        StringBuilder text = new StringBuilder();
        try {
            for (Machine machine : machines) {
                for (Path folder : foldersOf(machine)) {
                    for (Path file : list(folder)) {
                        if (Files.isRegularFile(file)
                                && isWanted.test(file.getFileName().toString())) {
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
        return text.toString();
    }

    private static List<Path> list(Path folder) {
        String[] names = folder.toFile().list();
        return names == null ? List.of() : Stream.of(names).map(folder::resolve).toList();
    }

    boolean has(String value) {
        return writes.contains(value) || exports.contains(value);
    }
}
