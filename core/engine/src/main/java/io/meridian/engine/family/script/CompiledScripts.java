// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.script.ScriptBudget;
import java.util.LinkedHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A thread-safe LRU cache of compiled scripts. It is local to the process and not replicated. */
final class CompiledScripts {
    /**
     * Limit (storage): Compiled scripts, per process | {BYTES_MAX} of heap | Recompiled on use
     *
     * <p>That is a sixteenth of the smallest heap that a node runs with.
     */
    private static final long BYTES_MAX = 32L << 20;

    // In LRU order, least recently used first.
    private final LinkedHashMap<Bytes, Script> scripts = new LinkedHashMap<>();
    private long bytes;
    // The most recently used script. Most clients run the same script repeatedly, and find it here without the lock.
    private volatile @Nullable Script newest;

    /**
     * Returns the compiled form of a script that is about to be run or loaded. Rejects the command if it does not
     * compile.
     *
     * @param work is charged the compilation cost even on a cache hit, and rejects the command if the script work
     *     limit is exhausted
     */
    Script of(ScriptBudget work, int groupLevel, Bytes digest, Bytes text) {
        if (groupLevel < FeatureLevels.LEVEL_2) {
            // Check before the lookup, because a group at a higher feature level may have cached the same text.
            work.checkNotSpent();
            try {
                ScriptFlags.checkAtBaseLevel(text);
            } catch (CommandException rejected) {
                work.chargeFailedCompile(text.length());
                throw rejected;
            }
        }
        return of(work, digest, text, Script::compile);
    }

    /** Like {@link #of}, for a function library. */
    Script ofLibrary(ScriptBudget work, Bytes digest, Bytes code) {
        return of(work, digest, code, Script::compileLibrary);
    }

    private Script of(ScriptBudget work, Bytes digest, Bytes text, BiFunction<Bytes, Bytes, Script> compiler) {
        work.checkNotSpent();
        Script known = lookUp(digest);
        // SHA-1 collisions can be crafted, and all replicas must run the same text.
        if (known == null || !known.text().equals(text)) {
            try {
                known = compiler.apply(digest.copy(), text.copy());
            } catch (CommandException rejected) {
                work.chargeFailedCompile(text.length());
                throw rejected;
            }
        }
        work.chargeCompile(known.digest(), known.steps());
        put(known);
        return known;
    }

    private @Nullable Script lookUp(Bytes digest) {
        Script last = newest;
        if (last != null && last.digest().equals(digest)) {
            return last;
        }
        synchronized (this) {
            return scripts.get(digest);
        }
    }

    // The most recent script is compared by identity on purpose.
    @SuppressWarnings("ReferenceEquality")
    private void put(Script script) {
        if (script != newest) {
            putAsNewest(script);
        }
    }

    private synchronized void putAsNewest(Script script) {
        Script before = scripts.remove(script.digest());
        bytes += script.memoryBytes() - (before == null ? 0 : before.memoryBytes());
        scripts.put(script.digest(), script);
        while (bytes > BYTES_MAX && scripts.size() > 1) {
            bytes -= scripts.pollFirstEntry().getValue().memoryBytes();
        }
        newest = script;
    }
}
