// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import java.util.List;

/** A measured figure. */
public interface TableRow {
    /** How a figure is shown and judged. */
    record Definition(String title, String unit, List<Goal> goals) {}

    /** The row's position in the table. */
    int ordinal();

    Definition definition();

    default String title() {
        return definition().title;
    }

    default String unit() {
        return definition().unit;
    }

    default List<Goal> goals() {
        return definition().goals;
    }
}
