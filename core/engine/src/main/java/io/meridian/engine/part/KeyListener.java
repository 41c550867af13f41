// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import io.meridian.engine.notify.KeyEvent;

/**
 * Learns of the changes of a database's keys, in the same order on every replica. It runs inside the change, under the
 * group's exclusive lock, and must not change any key.
 */
public interface KeyListener {
    /** A key was set, modified or removed. It may be a slice of a log entry. */
    void changed(int database, int number, Bytes key, KeyEvent event);

    /** All keys of a numbered database were removed. */
    void flushed(int database, int number);

    /** The keys of a numbered database were replaced by those of another. */
    void swapped(int database, int number);
}
