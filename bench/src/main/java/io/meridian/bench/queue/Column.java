// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.util.List;
import java.util.Locale;

/** A measured system. */
enum Column implements TableColumn {
    ONE_NODE("Meridian, 1 node"),
    ALWAYS("BullMQ, `always`"),
    THREE_NODES("Meridian, 3 nodes"),
    EVERYSEC("BullMQ, `everysec`");

    static final Ratio TO_ALWAYS = new Ratio("1 node ÷ `always`", "×", ONE_NODE, ALWAYS);
    static final List<TableColumn> TABLE = List.of(ONE_NODE, ALWAYS, THREE_NODES, EVERYSEC, TO_ALWAYS);

    private final String title;

    Column(String title) {
        this.title = title;
    }

    @Override
    public String title() {
        return title;
    }

    /** The name for {@code --systems}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
