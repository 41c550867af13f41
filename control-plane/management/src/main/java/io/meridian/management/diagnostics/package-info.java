// SPDX-License-Identifier: Apache-2.0
/**
 * The routes for a database's slow log, clients, monitor and hot keys. They check the caller, and format what
 * {@code io.meridian.router.diagnostics} gathers from all nodes. Start at
 * {@link io.meridian.management.diagnostics.DiagnosticsEndpoints}.
 */
@NullMarked
package io.meridian.management.diagnostics;

import org.jspecify.annotations.NullMarked;
