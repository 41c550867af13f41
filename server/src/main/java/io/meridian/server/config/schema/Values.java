// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config.schema;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The raw values from the file and the environment, by path; each has been validated against its setting's type. */
public final class Values {
    /** The text of one setting, and its source location. */
    public record RawValue(Setting<?> setting, String text, String where) {}

    private final Map<String, RawValue> rawValues = new LinkedHashMap<>();
    private final Map<String, String> sections = new LinkedHashMap<>();

    // The keys directly under each section, as the paths of sections and of values imply them.
    private final Map<String, Set<String>> keysOfSections = new HashMap<>();
    private final Map<String, Set<String>> keysOfValues = new HashMap<>();

    public void put(String path, RawValue value) {
        index(keysOfValues, path);
        rawValues.put(path, value);
    }

    public void putSection(String path, String where) {
        index(keysOfSections, path);
        sections.putIfAbsent(path, where);
    }

    private static void index(Map<String, Set<String>> keys, String path) {
        int dot = path.lastIndexOf('.');
        if (dot > 0) {
            String section = path.substring(0, dot);
            if (!keys.containsKey(section)) {
                index(keys, section);
            }
            keys.computeIfAbsent(section, _ -> new LinkedHashSet<>()).add(path.substring(dot + 1));
        }
    }

    /** Every value that was given, by its path. */
    public Map<String, RawValue> all() {
        return new LinkedHashMap<>(rawValues);
    }

    /** The value of a setting that is required or has a default. */
    public <T> T get(Setting<T> setting, String... names) {
        return find(setting, names).orElseThrow(() -> new IllegalStateException(setting.name() + " has no value"));
    }

    /** The value of a setting, or its default. */
    public <T> Optional<T> find(Setting<T> setting, String... names) {
        return Optional.ofNullable(rawValues.get(setting.at(names)))
                .map(RawValue::text)
                .or(setting::defaultValue)
                .map(setting.type().parser());
    }

    /** The text that was given for a setting. */
    public Optional<String> textOf(Setting<?> setting, String... names) {
        return Optional.ofNullable(rawValues.get(setting.at(names))).map(RawValue::text);
    }

    public boolean has(Setting<?> setting, String... names) {
        return rawValues.containsKey(setting.at(names));
    }

    /** The source location of a setting or section; for an absent one, that of the nearest enclosing section. */
    public String where(String path) {
        RawValue value = rawValues.get(path);
        if (value != null) {
            return value.where();
        }
        String section = sections.get(path);
        if (section != null) {
            return section;
        }
        int dot = path.lastIndexOf('.');
        return where(dot < 0 ? "" : path.substring(0, dot));
    }

    /** The keys directly under a section, in file order. */
    public List<String> keysUnder(String section) {
        Set<String> keys = new LinkedHashSet<>(keysOfSections.getOrDefault(section, Set.of()));
        keys.addAll(keysOfValues.getOrDefault(section, Set.of()));
        return List.copyOf(keys);
    }
}
