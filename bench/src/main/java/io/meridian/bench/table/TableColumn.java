// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.table;

/** A measured system, or a {@link Ratio} of two. */
public interface TableColumn {
    String title();
}
