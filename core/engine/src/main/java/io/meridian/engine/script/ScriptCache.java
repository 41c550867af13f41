// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.script;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.value.HeapBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A database's script cache, keyed by SHA-1 digest. It is replicated, so a script is known on every node.
 *
 * <p>As in Redis, scripts from SCRIPT LOAD stay until SCRIPT FLUSH, and scripts from EVAL are evicted in LRU order.
 * Scripts count towards the group's memory like keys; beyond an allowance, none is stored while memory is full. Changed
 * under the group's exclusive lock, read under its shared lock.
 */
public final class ScriptCache {
    /**
     * Limit (transactions): Scripts cached by {@code EVAL} | {EVALUATED_MAX} and {BYTES_MAX} per database | The least
     * recently used are evicted
     *
     * <p>The number is the same as in Redis.
     */
    private static final int EVALUATED_MAX = 500;

    /** Limit (transactions): Scripts cached by {@code SCRIPT LOAD} | {BYTES_MAX} per database | Refused */
    private static final long BYTES_MAX = 16L << 20;

    /** The overhead of a script beyond its source: its digest and map entry. */
    private static final int OVERHEAD_BYTES = 144;

    private static final Reply.Failure FULL = FailureKind.OOM.failure(
            "the loaded scripts of this database take more than 16 MiB: SCRIPT FLUSH forgets all of them");

    /** The shared empty cache; never modified. */
    public static final ScriptCache NONE = new ScriptCache(new MemoryAccount(), _ -> {});

    private final MemoryAccount memory;
    private final LongConsumer reserveMemory;
    private final Map<Bytes, Bytes> loaded = new LinkedHashMap<>();
    // The EVAL scripts, least recently used first.
    private final LinkedHashMap<Bytes, Bytes> evaluated = new LinkedHashMap<>();
    private final FunctionLibraries libraries;
    private long loadedBytes;
    private long evaluatedBytes;
    private long allowanceBytes;
    private long limitBytes = Long.MAX_VALUE;

    /**
     * Creates an empty cache.
     *
     * @param memory is charged for the scripts
     * @param reserveMemory reserves bytes before they are stored, and throws CommandException if memory is full
     */
    public ScriptCache(MemoryAccount memory, LongConsumer reserveMemory) {
        this.memory = memory;
        this.reserveMemory = reserveMemory;
        this.libraries = new FunctionLibraries(memory, reserveMemory);
    }

    private static long sizeOf(Bytes text) {
        return OVERHEAD_BYTES + HeapBytes.array(text.length());
    }

    /**
     * Sets how many bytes of each kind of script may be cached even when memory is full. This is not replicated state:
     * each command sets it before caching a script.
     */
    public void allowance(long bytes) {
        allowanceBytes = bytes;
    }

    /**
     * Sets a lower size limit for each kind of script, and for the functions. Like the allowance, it is set before each
     * change. What is stored already may exceed it.
     */
    public void limit(long bytes) {
        limitBytes = bytes;
        libraries.limit(bytes);
    }

    /** A script's source; empty if the script is unknown. */
    public Optional<Bytes> find(Bytes digest) {
        Bytes text = loaded.get(digest);
        return Optional.ofNullable(text == null ? evaluated.get(digest) : text);
    }

    /** Stores a script until {@link #clear}; throws if the cache or memory is full. */
    public void load(Bytes digest, Bytes text) {
        if (loaded.containsKey(digest)) {
            return;
        }
        if (loadedBytes + sizeOf(text) > limitBytes) {
            throw new CommandException(FailureKind.OOM.failure("the loaded scripts of this database may take "
                    + limitBytes + " bytes: SCRIPT FLUSH forgets all of them"));
        }
        if (loadedBytes + sizeOf(text) > BYTES_MAX) {
            throw new CommandException(FULL);
        }
        if (!evaluated.containsKey(digest) && loadedBytes + sizeOf(text) > allowanceBytes) {
            reserveMemory.accept(sizeOf(text));
        }
        putLoaded(digest, text);
    }

    private void putLoaded(Bytes digest, Bytes text) {
        Bytes known = evaluated.remove(digest);
        Bytes kept = known == null ? text.copy() : known;
        if (known == null) {
            memory.add(sizeOf(kept));
        } else {
            evaluatedBytes -= sizeOf(kept);
        }
        loaded.put(digest.copy(), kept);
        loadedBytes += sizeOf(kept);
    }

    /**
     * Caches a script that is about to run, subject to LRU eviction.
     *
     * <p>Beyond the allowance, a new script is not cached while memory is full. It still runs, because it may be the
     * one that frees memory.
     */
    public void use(Bytes digest, Bytes text) {
        if (loaded.containsKey(digest) || sizeOf(text) > limitBytes) {
            return;
        }
        if (!evaluated.containsKey(digest) && evaluatedBytes + sizeOf(text) > allowanceBytes) {
            try {
                reserveMemory.accept(sizeOf(text));
            } catch (CommandException full) {
                return; // The script still runs, and its client has the source.
            }
        }
        putEvaluated(digest, text, Math.min(limitBytes, BYTES_MAX));
    }

    /** Like {@link #use}, but evicts to stay within the allowance, so that a read-only user cannot fill the memory. */
    public void useIfSmall(Bytes digest, Bytes text) {
        if (!loaded.containsKey(digest) && sizeOf(text) <= Math.min(allowanceBytes, limitBytes)) {
            putEvaluated(digest, text, Math.min(limitBytes, Math.max(evaluatedBytes, allowanceBytes)));
        }
    }

    private void putEvaluated(Bytes digest, Bytes text, long bytesMax) {
        Bytes known = evaluated.remove(digest);
        evaluated.put(digest.copy(), known == null ? text.copy() : known);
        if (known == null) {
            evaluatedBytes += sizeOf(text);
            memory.add(sizeOf(text));
        }
        while (evaluated.size() > EVALUATED_MAX || (evaluatedBytes > bytesMax && evaluated.size() > 1)) {
            long freed = sizeOf(evaluated.pollFirstEntry().getValue());
            evaluatedBytes -= freed;
            memory.add(-freed);
        }
    }

    /** The number of cached scripts of both kinds. */
    public int size() {
        return loaded.size() + evaluated.size();
    }

    /** The heap bytes of the cached scripts, excluding libraries. */
    public long memoryBytes() {
        return loadedBytes + evaluatedBytes;
    }

    /** The function libraries, which {@link #clear} does not remove. */
    public FunctionLibraries libraries() {
        return libraries;
    }

    /** Removes all scripts. */
    public void clear() {
        memory.add(-loadedBytes - evaluatedBytes);
        loaded.clear();
        evaluated.clear();
        loadedBytes = 0;
        evaluatedBytes = 0;
    }

    /** Removes all scripts and functions. */
    public void clearAll() {
        clear();
        libraries.clear();
    }

    /** Replaces all scripts and functions with those that {@link Frozen#writeTo} wrote. */
    public void replace(ByteReader in) {
        clearAll();
        readFrom(in);
    }

    /** Returns to an earlier state, regardless of the free memory. */
    public void restore(Frozen earlier) {
        clear();
        for (int i = 0; i < earlier.loaded.size(); i += 2) {
            putLoaded(earlier.loaded.get(i), earlier.loaded.get(i + 1));
        }
        for (int i = 0; i < earlier.evaluated.size(); i += 2) {
            putEvaluated(earlier.evaluated.get(i), earlier.evaluated.get(i + 1), BYTES_MAX);
        }
        libraries.adopt(earlier.libraries);
    }

    public boolean isEmpty() {
        return loaded.isEmpty() && evaluated.isEmpty() && libraries.all().isEmpty();
    }

    /** A point-in-time copy for later serialization; it shares the immutable sources. */
    public Frozen frozen() {
        return new Frozen(listOf(loaded), listOf(evaluated), List.copyOf(libraries.all()));
    }

    /** Flattens a map into alternating digests and sources. */
    private static List<Bytes> listOf(Map<Bytes, Bytes> texts) {
        List<Bytes> list = new ArrayList<>(2 * texts.size());
        texts.forEach((digest, text) -> {
            list.add(digest);
            list.add(text);
        });
        return list;
    }

    /** A point-in-time copy of a database's scripts. */
    public record Frozen(List<Bytes> loaded, List<Bytes> evaluated, List<FunctionLibraries.Library> libraries) {
        public void writeTo(ByteWriter out) {
            write(loaded, out);
            write(evaluated, out);
            FunctionLibraries.write(libraries, out);
        }

        private static void write(List<Bytes> texts, ByteWriter out) {
            out.varint(texts.size() / 2);
            texts.forEach(out::bytes);
        }
    }

    /** Loads all scripts that {@link Frozen#writeTo} wrote, regardless of this node's free memory. */
    public void readFrom(ByteReader in) {
        for (int left = in.count(); left > 0; left--) {
            putLoaded(in.bytes(), in.bytes());
        }
        for (int left = in.count(); left > 0; left--) {
            putEvaluated(in.bytes(), in.bytes(), BYTES_MAX);
        }
        libraries.readFrom(in);
    }
}
