// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the web console's static files, which {@code build/console} builds from this module's TypeScript sources.
 *
 * <p>Imports only the module {@code http}. Start reading at {@link io.meridian.console.ConsoleSite}.
 */
@NullMarked
package io.meridian.console;

import org.jspecify.annotations.NullMarked;
