// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import io.meridian.engine.Casing;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The fields of one line of CLIENT LIST, by name. */
public record ClientLine(Map<String, String> fields) {
    public static ClientLine parse(String line) {
        Map<String, String> fields = new HashMap<>();
        for (String field : line.split(" ", -1)) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.putIfAbsent(field.substring(0, equals), field.substring(equals + 1));
            }
        }
        return new ClientLine(fields);
    }

    /** Empty if the line has no such field. */
    public String text(String name) {
        return fields.getOrDefault(name, "");
    }

    /** 0 if the line has no such field. */
    public long number(String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    /** Whether a field by which people recognize a client contains this text, which must be in lower case. */
    boolean matches(String search) {
        return Stream.of("id", "addr", "name", "user", "lib-name", "cmd")
                .anyMatch(name -> Casing.lower(text(name)).contains(search));
    }
}
