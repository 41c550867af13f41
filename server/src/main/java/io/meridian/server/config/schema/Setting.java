// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config.schema;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The definition of one setting, which a {@link SettingTable} declares.
 *
 * @param name the dotted path in the file; a part in angle brackets matches any name
 * @param defaultValue the text used if the setting is absent; empty for none
 * @param isRequired whether it must be set; {@code databases.<database>.home}, for example, in every database
 * @param alias an earlier name in the same section, which is still accepted
 * @param doc the description for operators
 */
public record Setting<T>(
        String name,
        SettingType<T> type,
        Optional<String> defaultValue,
        boolean isRequired,
        Optional<String> alias,
        String doc) {
    private static final String ENVIRONMENT_PREFIX = "MERIDIAN_";

    /** This setting, also accepted under an earlier last part of its name. */
    Setting<T> withAlias(String lastPart) {
        String earlier = name.substring(0, name.lastIndexOf('.') + 1) + lastPart;
        return new Setting<>(name, type, defaultValue, isRequired, Optional.of(earlier), doc);
    }

    public List<String> parts() {
        return List.of(name.split("\\."));
    }

    /** The environment variable that overrides the setting; settings under a part in angle brackets have none. */
    public Optional<String> variable() {
        return variableOf(name);
    }

    public Optional<String> aliasVariable() {
        return alias.flatMap(Setting::variableOf);
    }

    private static Optional<String> variableOf(String name) {
        return name.contains("<")
                ? Optional.empty()
                : Optional.of(ENVIRONMENT_PREFIX
                        + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_'));
    }

    /** The path of this setting, with these names substituted for its parts in angle brackets. */
    public String at(String... names) {
        String path = name;
        for (String one : names) {
            int start = path.indexOf('<');
            path = start < 0 ? path : path.substring(0, start) + one + path.substring(path.indexOf('>', start) + 1);
        }
        return path;
    }
}
