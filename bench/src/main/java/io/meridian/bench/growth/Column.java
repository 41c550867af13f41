// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.growth;

import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.util.List;

/** A measured cluster. */
enum Column implements TableColumn {
    THREE("three nodes"),
    NINE("after six more have joined");

    static final TableColumn RATIO = new Ratio("ratio", "×", NINE, THREE);
    static final List<TableColumn> TABLE = List.of(THREE, NINE, RATIO);

    private final String title;

    Column(String title) {
        this.title = title;
    }

    @Override
    public String title() {
        return title;
    }
}
