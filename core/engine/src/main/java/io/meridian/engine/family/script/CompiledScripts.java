// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.script.ScriptBudget;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A thread-safe LRU cache of compiled scripts. It is local to the process and not replicated. */
final class CompiledScripts {
    /**
     * Limit (storage): Compiled scripts, per process | 1/{HEAP_DIVISOR} of the heap, at most {BYTES_MAX} | Recompiled
     * on use
     */
    private static final long BYTES_MAX = 32L << 20;

    private static final int HEAP_DIVISOR = 64;

    // A hit costs a script as many steps as a miss, so no result depends on this.
    private final long bytesMax = Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);

    // In LRU order, least recently used first.
    private final LinkedHashMap<Bytes, Cached> scripts = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    // The most recently used script. Most clients run the same script repeatedly, and find it here without the lock.
    private volatile @Nullable Cached newest;

    private static final class Cached {
        final Script script;
        // A database's own copy of the text, which has been compared. A job queue's scripts have tens of kilobytes.
        volatile WeakReference<Bytes> compared = new WeakReference<>(null);

        Cached(Script script) {
            this.script = script;
        }

        boolean hasText(Bytes text, boolean isStored) {
            if (compared.refersTo(text)) {
                return true;
            }
            boolean isEqual = script.text().equals(text);
            if (isEqual && isStored) {
                compared = new WeakReference<>(text);
            }
            return isEqual;
        }
    }

    /**
     * Returns the compiled form of a script that is about to be run or loaded. Rejects the command if it does not
     * compile.
     *
     * @param work is charged the compilation cost even on a cache hit, and rejects the command if the script work
     *     limit is exhausted
     * @param isStored whether the text comes from a database's script cache, and so never changes
     */
    Script of(ScriptBudget work, int groupLevel, Bytes digest, Bytes text, boolean isStored) {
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
        return of(work, digest, text, isStored, Script::compile);
    }

    /** Like {@link #of}, for a function library. */
    Script ofLibrary(ScriptBudget work, Bytes digest, Bytes code) {
        return of(work, digest, code, false, Script::compileLibrary);
    }

    private Script of(
            ScriptBudget work, Bytes digest, Bytes text, boolean isStored, BiFunction<Bytes, Bytes, Script> compiler) {
        work.checkNotSpent();
        Cached known = lookUp(digest);
        // SHA-1 collisions can be crafted, and all replicas must run the same text.
        if (known == null || !known.hasText(text, isStored)) {
            try {
                known = new Cached(compiler.apply(digest.copy(), text.copy()));
            } catch (CommandException rejected) {
                work.chargeFailedCompile(text.length());
                throw rejected;
            }
            put(known);
        }
        work.chargeCompile(known.script.digest(), known.script.steps());
        return known.script;
    }

    private @Nullable Cached lookUp(Bytes digest) {
        Cached last = newest;
        if (last != null && last.script.digest().equals(digest)) {
            return last;
        }
        synchronized (this) {
            newest = scripts.get(digest);
            return newest;
        }
    }

    private synchronized void put(Cached added) {
        Cached before = scripts.put(added.script.digest(), added);
        bytes += added.script.memoryBytes() - (before == null ? 0 : before.script.memoryBytes());
        while (bytes > bytesMax && scripts.size() > 1) {
            bytes -= scripts.pollFirstEntry().getValue().script.memoryBytes();
        }
        newest = added;
    }
}
