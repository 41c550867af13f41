// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Program;
import io.meridian.lua.runtime.Prototype;

/** Compiles Lua 5.1 source code to a {@link Program}. */
public final class LuaCompiler {
    private static final int NAME_MAX = 59;
    private static final int FILE_MAX = 52;
    private static final int SOURCE_MAX = 43;

    private LuaCompiler() {}

    /**
     * Compiles a script.
     *
     * @param name the chunk name for error messages, in Lua's convention: {@code @user_script} or
     *     {@code =user_script}; any other name is taken as source code, and its first line is shown
     * @throws LuaError if the source is not valid Lua 5.1
     */
    public static Program compile(LuaString source, String name) {
        String chunk = chunkName(name);
        Lexer lexer = new Lexer(source, chunk);
        Prototype main = StatementGenerator.compile(Parser.parse(lexer), chunk);
        return new Program(main, lexer.tokens(), main.memoryBytes + lexer.stringBytes());
    }

    /**
     * An upper bound on the length of a valid script at the start of the text: every longer prefix is invalid, whatever
     * follows. Returns the whole length if there is no syntax error.
     */
    public static int maxValidPrefix(LuaString text) {
        Lexer lexer = Lexer.unread(text);
        try {
            lexer.next();
            Parser.parse(lexer);
            return text.length();
        } catch (LuaError _) {
            // The end of the first bad token. A prefix that cuts this token short may still be valid.
            return lexer.at();
        }
    }

    private static String chunkName(String name) {
        if (name.startsWith("=")) {
            return name.substring(1, Math.min(name.length(), NAME_MAX + 1));
        }
        if (name.startsWith("@")) {
            return name.length() - 1 <= FILE_MAX ? name.substring(1) : "..." + name.substring(name.length() - FILE_MAX);
        }
        int end = 0;
        while (end < name.length() && name.charAt(end) != '\n' && name.charAt(end) != '\r') {
            end++;
        }
        int length = Math.min(end, SOURCE_MAX);
        return "[string \"" + name.substring(0, length) + (length < name.length() ? "..." : "") + "\"]";
    }
}
