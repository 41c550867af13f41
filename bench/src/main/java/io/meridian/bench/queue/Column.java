// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import java.util.Locale;

/** A measured system, in the order of the table. */
enum Column {
    ONE_NODE("Meridian, 1 node"),
    ALWAYS("BullMQ, `always`"),
    THREE_NODES("Meridian, 3 nodes"),
    EVERYSEC("BullMQ, `everysec`");

    private final String title;

    Column(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** The name for {@code --systems}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
