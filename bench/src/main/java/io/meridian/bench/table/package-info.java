// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a benchmark whose result is one table. A benchmark's command declares and checks its own options, and gives its
 * trials to a {@link io.meridian.bench.table.TableRun}. They start their servers in a {@link
 * io.meridian.bench.table.Workspace}, and fill a {@link io.meridian.bench.table.Table}.
 *
 * <p>Start reading at {@link io.meridian.bench.table.TableRun}.
 */
@NullMarked
package io.meridian.bench.table;

import org.jspecify.annotations.NullMarked;
