// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the table of settings itself. */
final class SettingsTest {
    @Test
    void noSettingLooksLikeAServiceLink() {
        assertThat(Settings.ALL)
                .flatMap(setting -> setting.variable().stream().toList())
                .doesNotHaveDuplicates()
                .noneMatch(name -> Environment.SERVICE_LINK.matcher(name).matches())
                .hasSizeGreaterThan(25);
    }

    @Test
    void everyDefaultIsValidForItsType() {
        assertThat(Settings.ALL).allSatisfy(setting -> {
            assertThat(setting.isRequired() && setting.defaultValue().isPresent())
                    .isFalse();
            setting.defaultValue()
                    .ifPresent(text -> assertThat(YamlReader.check(setting.name(), setting, text, "table"))
                            .isEmpty());
        });
    }

    @Test
    void aSettingThatIsDeclaredAfterItsTableWasIncludedIsRejected() {
        SettingTable part = new SettingTable();
        new SettingTable().include(part);

        assertThatThrownBy(() -> part.optional("late", SettingType.NAME, "Too late."))
                .hasMessage("'late' is declared after its table was read");
    }

    @Test
    void everyTableIsIncludedInTheSameOrderWhicheverClassIsInitializedFirst() throws Exception {
        List<String> expected = Settings.ALL.stream().map(Setting::name).toList();
        List<String> classes;
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/meridian/server/config"))) {
            classes = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith("Settings.java"))
                    .map(name -> Settings.class.getPackageName() + "." + name.replace(".java", ""))
                    .toList();
        }
        assertThat(classes).hasSizeGreaterThan(10);

        for (String name : classes) {
            try (URLClassLoader loader = freshLoader()) {
                Class<?> first = Class.forName(name, true, loader);
                assertThat(namesIn(Class.forName(Settings.class.getName(), true, loader)))
                        .as("after %s", name)
                        .isEqualTo(expected)
                        .containsSequence(hasTable(first) ? namesIn(first) : expected);
            }
        }
    }

    private static boolean hasTable(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .anyMatch(field -> field.getName().equals("TABLE"));
    }

    private static List<String> namesIn(Class<?> type) throws ReflectiveOperationException {
        Field field = type.getDeclaredField("TABLE");
        field.setAccessible(true);
        return ((SettingTable) field.get(null))
                .all().stream().map(Setting::name).toList();
    }

    /** Loads the classes of this package again, and shares all others with the test. */
    private static URLClassLoader freshLoader() {
        URL classes = Settings.class.getProtectionDomain().getCodeSource().getLocation();
        return new URLClassLoader(new URL[] {classes}, Settings.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.substring(0, name.lastIndexOf('.')).equals(Settings.class.getPackageName())) {
                    return super.loadClass(name, resolve);
                }
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        };
    }
}
