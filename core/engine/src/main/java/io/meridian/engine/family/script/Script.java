// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.lua.compiler.LuaCompiler;
import io.meridian.lua.runtime.LuaError;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Program;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A compiled script.
 *
 * @param digest the SHA-1 of its text, as 40 lower-case hexadecimal digits
 * @param flags the flags in its shebang
 */
record Script(Bytes digest, Bytes text, Program program, ScriptFlags flags) {
    /** Limit (transactions): Script: source | {BYTES_MAX} | Refused */
    static final int BYTES_MAX = 512 << 10;

    static final int DIGEST_LENGTH = 40;

    private static final Reply.Failure TOO_LONG =
            Reply.Failure.limit("ERR the script is longer than 512 KiB: hand its data over in ARGV");

    /** The approximate heap size of the script. */
    long memoryBytes() {
        return program.memoryBytes() + text.length();
    }

    /** The compilation cost in script steps, which is the same on all replicas. */
    long steps() {
        return ScriptBudget.compileCost(text.length(), program.tokens());
    }

    /** Compiles a function library. Its digest cannot collide with a script's. */
    static Script compileLibrary(Bytes digest, Bytes code) {
        // Keep the line break, so that line numbers in errors match the author's source.
        int header = Shebang.lengthIn(code);
        return compile(digest, code, ScriptFlags.NONE, header, "@user_function", "ERR Error compiling function: ");
    }

    static Bytes libraryDigestOf(Bytes code) {
        return Bytes.of("library " + digestOf(code));
    }

    /** Compiles a script, and rejects the command if it is invalid. */
    static Script compile(Bytes digest, Bytes text) {
        ScriptFlags flags = ScriptFlags.of(text);
        return compile(
                digest, text, flags, flags.length(), "@user_script", "ERR Error compiling script (new function): ");
    }

    /** Returns the text, or rejects it if it is too long. Call this before using the text in any other way. */
    static Bytes checked(Bytes text) {
        if (text.length() > BYTES_MAX) {
            throw new CommandException(TOO_LONG);
        }
        return text;
    }

    private static Script compile(
            Bytes digest, Bytes text, ScriptFlags flags, int headerLength, String chunk, String errorPrefix) {
        byte[] code = text.slice(headerLength, text.length()).toArray();
        try {
            return new Script(digest, text, LuaCompiler.compile(LuaString.wrap(code), chunk), flags);
        } catch (LuaError rejected) {
            Bytes message = rejected.value() instanceof LuaString string ? Bytes.of(string.bytes()) : Bytes.EMPTY;
            throw new CommandException(Errors.quoting(errorPrefix, message, ""));
        }
    }

    static Bytes digestOf(Bytes text) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-1");
            sha.update(text.array(), text.offset(), text.length());
            return Bytes.of(HexFormat.of().formatHex(sha.digest()).getBytes(StandardCharsets.ISO_8859_1));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM provides SHA-1", impossible);
        }
    }
}
