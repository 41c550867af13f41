// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.script;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.value.HeapBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * A database's function libraries (FUNCTION LOAD), which are replicated like its scripts.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class FunctionLibraries {
    /** The size limit for a database's libraries, so that one FUNCTION RESTORE can carry them all. */
    public static final long BYTES_MAX = 16L << 20;

    /** The step limit for loading all libraries, which equals the budget of one command. */
    private static final long STEPS_MAX = ScriptBudget.STEPS_MAX;

    private static final int LIBRARY_BYTES = 256;
    private static final int FUNCTION_BYTES = 320;
    private static final int FLAG_BYTES = 64;

    /** The error when a database's libraries would exceed a limit. */
    public static final Reply.Failure FULL = FailureKind.OOM.failure("the libraries of this database take more than"
            + " 16 MiB, or too long to load: FUNCTION DELETE removes one");

    /**
     * One function of a library.
     *
     * @param flags with Redis' names and order
     */
    public record Function(Bytes name, Optional<Bytes> description, List<Bytes> flags) {}

    /**
     * A library.
     *
     * @param digest identifies its source among all libraries and scripts
     * @param steps the cost of loading it, as {@link ScriptBudget} counts
     */
    public record Library(Bytes name, Bytes code, Bytes digest, List<Function> functions, long steps) {}

    private final TreeMap<Bytes, Library> libraries = new TreeMap<>();
    // Libraries by lower-cased function name, because Redis looks up functions case-insensitively.
    private final TreeMap<Bytes, Library> owners = new TreeMap<>();
    private final MemoryAccount memory;
    private final LongConsumer reserveMemory;
    private long bytes;
    private long steps;
    private long limitBytes = Long.MAX_VALUE;

    /**
     * Creates an empty set of libraries.
     *
     * @param memory is charged for them
     * @param reserveMemory reserves bytes before they are stored, and throws CommandException if memory is full
     */
    FunctionLibraries(MemoryAccount memory, LongConsumer reserveMemory) {
        this.memory = memory;
        this.reserveMemory = reserveMemory;
    }

    /** An empty scratch set, for a change that may fail halfway. Memory is charged only by {@link #replaceWith}. */
    public static FunctionLibraries scratch() {
        return new FunctionLibraries(new MemoryAccount(), _ -> {});
    }

    /** All libraries, sorted by name. */
    public Collection<Library> all() {
        return libraries.values();
    }

    /** The heap bytes of all libraries. */
    public long memoryBytes() {
        return bytes;
    }

    public int functions() {
        return owners.size();
    }

    public boolean has(Bytes name) {
        return libraries.containsKey(name);
    }

    /** The library that defines a function, if any. */
    public Optional<Library> owner(Bytes function) {
        return Optional.ofNullable(owners.get(lowerCase(function)));
    }

    /** Whether a function has this name, ignoring case. */
    public static boolean isNamed(Function function, Bytes name) {
        return lowerCase(function.name()).equals(lowerCase(name));
    }

    private static Bytes lowerCase(Bytes name) {
        byte[] lower = name.toArray();
        for (int i = 0; i < lower.length; i++) {
            if (lower[i] >= 'A' && lower[i] <= 'Z') {
                lower[i] = (byte) (lower[i] + 'a' - 'A');
            }
        }
        return Bytes.of(lower);
    }

    /** Adds a library; throws without changing anything if its name or one of its function names is taken. */
    public void add(Library library, boolean mayReplace) {
        Library old = libraries.get(library.name());
        if (old != null && !mayReplace) {
            throw new CommandException(Errors.quoting("ERR Library '", library.name(), "' already exists"));
        }
        for (Function function : library.functions()) {
            Optional<Library> owner = owner(function.name());
            if (owner.isPresent() && !owner.get().equals(old)) {
                throw new CommandException(Errors.quoting("ERR Function ", function.name(), " already exists"));
            }
        }
        long grown = sizeOf(library) - (old == null ? 0 : sizeOf(old));
        long slower = library.steps() - (old == null ? 0 : old.steps());
        if (bytes + grown > BYTES_MAX || steps + slower >= STEPS_MAX) {
            throw new CommandException(FULL);
        }
        reserve(grown);
        var _ = remove(library.name());
        put(library);
    }

    void limit(long bytesMax) {
        limitBytes = bytesMax;
    }

    private void reserve(long more) {
        if (more > 0) {
            if (bytes + more > limitBytes) {
                throw new CommandException(FailureKind.OOM.failure("the libraries of this database may take "
                        + limitBytes + " bytes: FUNCTION DELETE removes one"));
            }
            reserveMemory.accept(more);
        }
    }

    private static long sizeOf(Library library) {
        long size = LIBRARY_BYTES
                + library.name().length()
                + HeapBytes.array(library.code().length());
        for (Function function : library.functions()) {
            // A function's name is stored twice, once in lower case.
            size += FUNCTION_BYTES
                    + 2L * function.name().length()
                    + function.description().map(Bytes::length).orElse(0)
                    + (long) FLAG_BYTES * function.flags().size();
        }
        return size;
    }

    private void put(Library library) {
        libraries.put(library.name(), library);
        library.functions().forEach(function -> owners.put(lowerCase(function.name()), library));
        count(sizeOf(library), library.steps());
    }

    private void count(long moreBytes, long moreSteps) {
        bytes += moreBytes;
        steps += moreSteps;
        memory.add(moreBytes);
    }

    /** Removes a library; returns false if it does not exist. */
    public boolean remove(Bytes name) {
        Library old = libraries.remove(name);
        if (old == null) {
            return false;
        }
        old.functions().forEach(function -> owners.remove(lowerCase(function.name())));
        count(-sizeOf(old), -old.steps());
        return true;
    }

    public void clear() {
        libraries.clear();
        owners.clear();
        count(-bytes, -steps);
    }

    /** A scratch copy; see {@link #scratch}. */
    public FunctionLibraries copy() {
        FunctionLibraries copy = scratch();
        libraries.values().forEach(copy::put);
        return copy;
    }

    /** Replaces these libraries with the other's; throws without changing anything if memory is full. */
    public void replaceWith(FunctionLibraries other) {
        reserve(other.bytes - bytes);
        adopt(other);
    }

    /** Like {@link #replaceWith}, for libraries that are in memory already. It cannot fail. */
    public void adopt(FunctionLibraries other) {
        adopt(other.libraries.values());
    }

    void adopt(Collection<Library> others) {
        clear();
        others.forEach(this::put);
    }

    static void write(List<Library> libraries, ByteWriter out) {
        out.varint(libraries.size());
        for (Library library : libraries) {
            out.bytes(library.name());
            out.bytes(library.code());
            out.bytes(library.digest());
            out.varint(library.steps());
            out.varint(library.functions().size());
            for (Function function : library.functions()) {
                out.bytes(function.name());
                out.u8(function.description().isPresent() ? 1 : 0);
                function.description().ifPresent(out::bytes);
                out.varint(function.flags().size());
                function.flags().forEach(out::bytes);
            }
        }
    }

    void readFrom(ByteReader in) {
        for (int left = in.count(); left > 0; left--) {
            // Copy, because a slice would pin a whole snapshot block.
            Bytes name = in.bytes().copy();
            Bytes code = in.bytes().copy();
            Bytes digest = in.bytes().copy();
            long loading = in.varint();
            List<Function> functions = new ArrayList<>();
            for (int more = in.count(); more > 0; more--) {
                Bytes function = in.bytes().copy();
                Optional<Bytes> description =
                        in.u8() == 1 ? Optional.of(in.bytes().copy()) : Optional.empty();
                List<Bytes> flags = new ArrayList<>();
                for (int flag = in.count(); flag > 0; flag--) {
                    flags.add(in.bytes().copy());
                }
                functions.add(new Function(function, description, List.copyOf(flags)));
            }
            put(new Library(name, code, digest, List.copyOf(functions), loading));
        }
    }
}
