// SPDX-License-Identifier: Apache-2.0
/**
 * Parsers for arguments that many commands share: option lists, timeouts, expiry options and cursors.
 *
 * <p>Start reading at {@link io.meridian.engine.option.ArgReader}.
 */
@NullMarked
package io.meridian.engine.option;

import org.jspecify.annotations.NullMarked;
