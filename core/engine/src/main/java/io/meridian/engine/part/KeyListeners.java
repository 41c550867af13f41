// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.notify.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The listeners of each database. A write to a database without any costs one lookup in an array. */
public final class KeyListeners implements KeyListener {
    private final DatabaseMap<List<KeyListener>> byDatabase = new DatabaseMap<>();

    /** Adds or removes a listener. This is not replicated, so a part derives it from its replicated state. */
    public void set(int database, KeyListener listener, boolean isListening) {
        if (of(database).contains(listener) == isListening) {
            return;
        }
        List<KeyListener> changed = new ArrayList<>(of(database));
        var _ = isListening ? changed.add(listener) : changed.remove(listener);
        if (changed.isEmpty()) {
            var _ = byDatabase.remove(database);
        } else {
            byDatabase.put(database, changed);
        }
    }

    /** A database's listeners, for reading only. */
    public List<KeyListener> of(int database) {
        return Objects.requireNonNullElse(byDatabase.get(database), List.of());
    }

    @Override
    public void changed(int database, int number, Bytes key, KeyEvent event) {
        List<KeyListener> all = byDatabase.get(database);
        for (int i = 0; all != null && i < all.size(); i++) {
            all.get(i).changed(database, number, key, event);
        }
    }

    @Override
    public void flushed(int database, int number) {
        of(database).forEach(listener -> listener.flushed(database, number));
    }

    @Override
    public void swapped(int database, int number) {
        of(database).forEach(listener -> listener.swapped(database, number));
    }
}
