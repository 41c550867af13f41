// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.function.Predicate;

/** A compiled script. It is immutable, so runs, interpreters and threads can share it. */
public final class Program {
    final Prototype main;
    private final int tokens;
    private final long memoryBytes;

    public Program(Prototype main, int tokens, long memoryBytes) {
        this.main = main;
        this.tokens = tokens;
        this.memoryBytes = memoryBytes;
    }

    /** The number of tokens in the source. This measure must stay the same in every version of this module. */
    public int tokens() {
        return tokens;
    }

    /** The approximate heap size of the program, which may differ between versions. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** Whether any string literal in the script satisfies the predicate. Field names do not count. */
    public boolean hasLiteral(Predicate<LuaString> test) {
        return hasLiteral(main, test);
    }

    private static boolean hasLiteral(Prototype function, Predicate<LuaString> test) {
        for (Instruction instruction : function.code) {
            if (instruction.op == Op.LOAD && instruction.constant instanceof LuaString literal && test.test(literal)) {
                return true;
            }
            if (instruction.constant instanceof Prototype inner && hasLiteral(inner, test)) {
                return true;
            }
        }
        return false;
    }
}
