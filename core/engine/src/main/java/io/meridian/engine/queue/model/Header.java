// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Casing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One line of an HTTP header. A name may occur several times in a list. */
public record Header(String name, String value) {
    /** The first value of a name, in any case. */
    public static Optional<String> find(List<Header> headers, String name) {
        for (Header header : headers) {
            if (header.name.equalsIgnoreCase(name)) {
                return Optional.of(header.value);
            }
        }
        return Optional.empty();
    }

    /** The overrides, after those headers of the base that have other names. */
    public static List<Header> merged(List<Header> base, List<Header> overrides) {
        return Stream.concat(
                        base.stream()
                                .filter(header -> find(overrides, header.name()).isEmpty()),
                        overrides.stream())
                .toList();
    }

    public static List<Header> without(List<Header> headers, String name) {
        return headers.stream()
                .filter(header -> !header.name().equalsIgnoreCase(name))
                .toList();
    }

    /** The values by name, as QStash shows them: each part of a name is capitalized. */
    public static Map<String, List<String>> grouped(List<Header> headers) {
        Map<String, List<String>> byName = new LinkedHashMap<>();
        for (Header header : headers) {
            byName.computeIfAbsent(capitalized(header.name), _ -> new ArrayList<>())
                    .add(header.value);
        }
        return byName;
    }

    private static String capitalized(String name) {
        char[] letters = Casing.lower(name).toCharArray();
        for (int i = 0; i < letters.length; i++) {
            if (i == 0 || letters[i - 1] == '-') {
                letters[i] = Character.toUpperCase(letters[i]);
            }
        }
        return new String(letters);
    }
}
