// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Problem;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Expands a leading {@code ~} in paths to the home directory.
 *
 * <p>Version 0.1.0 treated {@code ~} as a folder name. If such a literal path exists it is kept, so that an upgraded
 * node finds its data.
 */
final class HomePaths {
    private HomePaths() {}

    /** @param folder the configuration file's folder */
    static void expand(
            Values values,
            Path folder,
            Map<String, String> environment,
            List<Problem> problems,
            List<Problem> warnings) {
        String variable = environment.getOrDefault("HOME", "");
        Path home = Path.of(variable.isEmpty() ? System.getProperty("user.home") : variable);
        values.all().forEach((path, raw) -> {
            String text = raw.text();
            if (!raw.setting().type().equals(SettingType.PATH) || !(text.equals("~") || text.startsWith("~/"))) {
                return;
            }
            Path literal = baseOf(raw.setting(), folder).resolve(text);
            Path expanded = Path.of(home.toString(), text.substring(1));
            if (Files.exists(literal) && !(isEmptyFolder(literal) && Files.exists(expanded))) {
                warnings.add(new Problem(
                        raw.where(),
                        "'" + path + "' stays " + literal.toAbsolutePath() + ", in a folder named '~', because that"
                                + " exists: write this full path, or stop the node and move it to " + expanded));
            } else if (home.isAbsolute()) {
                values.put(path, new Values.RawValue(raw.setting(), expanded.toString(), raw.where()));
            } else {
                problems.add(new Problem(
                        raw.where(),
                        "'" + path + "' starts with '~', but the home directory is unknown: set HOME, or write the"
                                + " full path"));
            }
        });
    }

    /** The folder against which a relative path of this setting is resolved. */
    private static Path baseOf(Setting<?> setting, Path folder) {
        return setting.equals(Settings.DATA) || setting.equals(AdminSettings.AUDIT_FILE) ? Path.of("") : folder;
    }

    private static boolean isEmptyFolder(Path path) {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isEmpty();
        } catch (IOException _) {
            // A file, or a folder that cannot be listed: either may hold data.
            return false;
        }
    }
}
