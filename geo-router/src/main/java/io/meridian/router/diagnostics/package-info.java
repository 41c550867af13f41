// SPDX-License-Identifier: Apache-2.0
/**
 * One database's slow log, clients, commands and hot keys, gathered from all nodes. Nothing here reads the keyspace, so
 * nothing wakes a database.
 *
 * <p>Start at {@link io.meridian.router.diagnostics.DatabaseInspector}, which asks each node's
 * {@link io.meridian.router.diagnostics.NodeInspector}.
 */
@NullMarked
package io.meridian.router.diagnostics;

import org.jspecify.annotations.NullMarked;
