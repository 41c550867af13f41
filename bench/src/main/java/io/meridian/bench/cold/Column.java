// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.cold;

import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.util.List;

/** A measured system. */
enum Column implements TableColumn {
    MERIDIAN("Meridian"),
    RESIDENT("Meridian, hot keys only"),
    VALKEY("Valkey, all in memory");

    static final List<TableColumn> TABLE =
            List.of(MERIDIAN, RESIDENT, VALKEY, new Ratio("÷ Valkey", "×", MERIDIAN, VALKEY));

    private final String title;

    Column(String title) {
        this.title = title;
    }

    @Override
    public String title() {
        return title;
    }
}
