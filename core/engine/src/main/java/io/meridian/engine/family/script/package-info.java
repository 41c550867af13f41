// SPDX-License-Identifier: Apache-2.0
/** Lua scripting: EVAL, FCALL, and the {@code redis} API that scripts call. Start with {@code ScriptHost}. */
@NullMarked
package io.meridian.engine.family.script;

import org.jspecify.annotations.NullMarked;
