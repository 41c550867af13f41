// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of scripting: the script cache, function libraries and the step budget of a log entry.
 *
 * <p>The commands are in {@code family.script}. Start reading at {@link io.meridian.engine.script.ScriptCache}.
 */
@NullMarked
package io.meridian.engine.script;

import org.jspecify.annotations.NullMarked;
