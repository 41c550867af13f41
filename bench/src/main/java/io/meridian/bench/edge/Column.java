// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.util.List;

/** A measured system. */
enum Column implements TableColumn {
    EDGE("edge"),
    REPLICA("local replica"),
    TTL_CACHE("30 s TTL cache (simulated)");

    static final Ratio TO_REPLICA = new Ratio("÷ replica", "×", EDGE, REPLICA);
    static final List<TableColumn> TABLE = List.of(EDGE, REPLICA, TO_REPLICA, TTL_CACHE);

    private final String title;

    Column(String title) {
        this.title = title;
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public String toString() {
        return title;
    }
}
