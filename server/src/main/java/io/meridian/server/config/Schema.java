// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/** The settings as a tree in the shape of the file: settings are leaves, and sections are inner nodes. */
sealed interface Schema {
    /** The whole file. */
    static Section root(List<Setting<?>> settings) {
        Section root = new Section(new LinkedHashMap<>(), new HashMap<>());
        for (Setting<?> setting : settings) {
            Section section = root;
            List<String> parts = setting.parts();
            for (String part : parts.subList(0, parts.size() - 1)) {
                section = section.below(part);
            }
            section.children.put(parts.getLast(), new Leaf(setting));
            if (setting.alias().isPresent()) {
                String alias = setting.alias().get();
                section.aliases.put(alias.substring(alias.lastIndexOf('.') + 1), parts.getLast());
            }
        }
        return root;
    }

    /** One setting. */
    record Leaf(Setting<?> setting) implements Schema {}

    /** A section and its allowed children; a single child in angle brackets matches any name. */
    record Section(SequencedMap<String, Schema> children, Map<String, String> aliases) implements Schema {
        private Section below(String part) {
            Schema child = children.computeIfAbsent(part, _ -> new Section(new LinkedHashMap<>(), new HashMap<>()));
            if (child instanceof Section section) {
                return section;
            }
            throw new IllegalStateException("'" + part + "' is both a setting and a section");
        }

        /** Whether this section's keys are names that the operator chooses. */
        boolean hasFreeKeys() {
            return children.firstEntry().getKey().startsWith("<");
        }

        /** The syntax of those names. */
        SettingType<String> nameType() {
            return children.containsKey("<user>") || children.containsKey("<plan>")
                    ? SettingType.USER_NAME
                    : SettingType.NAME;
        }

        /** The child with this name or alias; empty if the name is not allowed. */
        Optional<Schema> child(String name) {
            return hasFreeKeys()
                    ? Optional.of(children.firstEntry().getValue())
                    : Optional.ofNullable(children.get(primaryName(name)));
        }

        String primaryName(String name) {
            return aliases.getOrDefault(name, name);
        }

        /** The names of the children, aliases included. */
        List<String> acceptedKeys() {
            return Stream.concat(keys().stream(), aliases.keySet().stream()).toList();
        }

        Set<String> keys() {
            return children.keySet();
        }
    }
}
