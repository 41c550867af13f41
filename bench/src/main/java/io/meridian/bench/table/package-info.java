// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a benchmark whose result is one table, with a row for each figure and a column for each system.
 *
 * <p>Start reading at {@link io.meridian.bench.table.TableRun}.
 */
@NullMarked
package io.meridian.bench.table;

import org.jspecify.annotations.NullMarked;
