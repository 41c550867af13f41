// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.runtime.LuaString;

/** Finds the end of a script that is followed by arguments with no delimiter, using only Lua's grammar. Thread-safe. */
public final class UnquotedScript {
    private UnquotedScript() {}

    /**
     * An upper bound on the length of a valid script at the start of the text. Costs as much as compiling that prefix.
     *
     * @throws CommandException if the shebang has invalid flags
     */
    public static int maxValidPrefix(Bytes text) {
        int header = ScriptFlags.of(text).length();
        Bytes code = text.slice(header, Math.max(header, Math.min(text.length(), Script.BYTES_MAX)));
        return header + LuaCompiler.maxValidPrefix(LuaString.wrap(code.toArray()));
    }

    /** Whether the text is a complete, valid script. */
    public static boolean isScript(Bytes text) {
        try {
            Script.compile(Bytes.EMPTY, text);
            return true;
        } catch (CommandException _) {
            return false;
        }
    }
}
