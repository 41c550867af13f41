// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

import java.util.List;

/** A measured figure. */
public interface TableRow {
    /** The row's position in the table. */
    int ordinal();

    String title();

    String unit();

    List<Goal> goals();
}
