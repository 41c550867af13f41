// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Declares settings, and keeps them in that order, which is the order of the manual and of error messages.
 *
 * <p>Each class that declares settings has a table of its own, which only its static initializer fills. So the order
 * does not depend on which class is initialized first. Reading a table closes it: a setting that is declared too late,
 * as in a cycle of initializers, throws instead of being left out.
 */
public final class SettingTable {
    private final List<Setting<?>> settings = new ArrayList<>();
    private boolean isClosed;

    public <T> Setting<T> required(String name, SettingType<T> type, String doc) {
        return add(new Setting<>(name, type, Optional.empty(), true, Optional.empty(), doc));
    }

    public <T> Setting<T> optional(String name, SettingType<T> type, String doc) {
        return add(new Setting<>(name, type, Optional.empty(), false, Optional.empty(), doc));
    }

    public <T> Setting<T> withDefault(String name, SettingType<T> type, String defaultValue, String doc) {
        return add(new Setting<>(name, type, Optional.of(defaultValue), false, Optional.empty(), doc));
    }

    /** Also accepts a setting of this table under an earlier last part of its name, and returns its replacement. */
    public <T> Setting<T> withAlias(String lastPart, Setting<T> setting) {
        requireOpen(setting);
        Setting<T> aliased = setting.withAlias(lastPart);
        settings.set(settings.indexOf(setting), aliased);
        return aliased;
    }

    /** Appends all settings of other tables, and closes those. */
    public void include(SettingTable... tables) {
        for (SettingTable table : tables) {
            table.all().forEach(this::add);
        }
    }

    /** Appends single settings of another table. */
    public void include(List<Setting<?>> shared) {
        shared.forEach(this::add);
    }

    /** Closes the table, and returns its settings. */
    public List<Setting<?>> all() {
        isClosed = true;
        return List.copyOf(settings);
    }

    private <T> Setting<T> add(Setting<T> setting) {
        requireOpen(setting);
        settings.add(setting);
        return setting;
    }

    private void requireOpen(Setting<?> setting) {
        if (isClosed) {
            throw new IllegalStateException("'" + setting.name() + "' is declared after its table was read");
        }
    }
}
