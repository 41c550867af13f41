// SPDX-License-Identifier: Apache-2.0
/**
 * Reports the commands that a script called to the node that its client is connected to.
 *
 * <p>Start reading at {@link io.meridian.engine.report.ScriptReport}.
 */
@NullMarked
package io.meridian.engine.report;

import org.jspecify.annotations.NullMarked;
