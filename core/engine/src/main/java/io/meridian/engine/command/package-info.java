// SPDX-License-Identifier: Apache-2.0
/**
 * Commands as data: their specs and parsers, the interfaces that they run against, and the command table.
 *
 * <p>The commands themselves are in {@code family}. Start reading at {@link io.meridian.engine.command.Command}.
 */
@NullMarked
package io.meridian.engine.command;

import org.jspecify.annotations.NullMarked;
