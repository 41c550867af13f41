// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.Rights;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.value.ValueTypes;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The commands that this version knows, looked up by name. Immutable and thread-safe. */
public final class CommandTable {
    // How many bytes of an unknown command an error quotes.
    private static final int QUOTED_BYTES_MAX = 128;

    // Bounds the cache of compiled permissions by the size of their encoded rights; compiled, they take up to 100 times
    // as much.
    private static final long PERMISSION_BYTES_MAX = 256 << 10;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;

    private final Map<Bytes, Permissions> permissions = new ConcurrentHashMap<>();
    private final AtomicLong permissionBytes = new AtomicLong();
    private final List<Command> commands;
    private final FeatureLevels levels;
    private final ValueTypes values;
    private final List<DatabasePart.Factory> parts;
    // Open addressing on the upper-cased name, at most a quarter full: a lookup is one hash and about one comparison.
    private final @Nullable Command[] slots;
    private final byte[][] names;
    // The first eight bytes of each name, which distinguish most names in a single comparison.
    private final long[] heads;

    /** Rejects duplicate names, a subcommand without its container, and an unknown feature level. */
    public CommandTable(List<Command> rows, FeatureLevels levels, ValueTypes values, List<DatabasePart.Factory> parts) {
        this.parts = List.copyOf(parts);
        this.commands = numbered(rows);
        this.levels = levels;
        this.values = values;
        int size = Integer.highestOneBit(Math.max(8, rows.size() * 4)) * 2;
        this.slots = new @Nullable Command[size];
        this.names = new byte[size][];
        this.heads = new long[size];
        for (Command command : this.commands) {
            if (command.spec().groupLevel() > levels.highest()) {
                throw new IllegalArgumentException(
                        "unknown feature level for " + command.spec().name());
            }
            byte[] name = command.spec().name().getBytes(StandardCharsets.ISO_8859_1);
            long head = head(name, 0, name.length);
            int slot = hash(head, name.length) & (size - 1);
            while (slots[slot] != null) {
                if (Arrays.equals(names[slot], name)) {
                    throw new IllegalArgumentException(
                            "duplicate command " + command.spec().name());
                }
                slot = (slot + 1) & (size - 1);
            }
            slots[slot] = command;
            names[slot] = name;
            heads[slot] = head;
        }
    }

    /** Copies the commands with their ids and container flags for this table; other tables may share the originals. */
    private static List<Command> numbered(List<Command> rows) {
        Set<String> containers = new TreeSet<>();
        for (Command row : rows) {
            String name = row.spec().name();
            if (row.spec().isSubcommand()) {
                containers.add(name.substring(0, name.indexOf('|')));
            }
        }
        List<Command> commands = new ArrayList<>(rows.size());
        for (Command row : rows) {
            boolean hasSubcommands = containers.remove(row.spec().name());
            commands.add(row.with(row.spec().inTable(commands.size(), hasSubcommands)));
        }
        if (!containers.isEmpty()) {
            throw new IllegalArgumentException("no container command for the subcommands of " + containers);
        }
        return List.copyOf(commands);
    }

    /** The parts that these commands need besides those that every group has. */
    public List<DatabasePart.Factory> parts() {
        return parts;
    }

    public List<Command> commands() {
        return commands;
    }

    /** The feature levels that this table supports; it can apply the entries of a group at any of them. */
    public FeatureLevels levels() {
        return levels;
    }

    /** Compiles a user's rights, as {@link Rights} encodes them, for this table. Empty rights allow everything. */
    public Permissions permissionsOf(Bytes rights) {
        if (rights.isEmpty()) {
            return Permissions.ALL;
        }
        Permissions known = permissions.get(rights);
        if (known == null) {
            known = Permissions.of(Rights.of(rights), this);
            if (permissionBytes.addAndGet(rights.length()) > PERMISSION_BYTES_MAX) {
                permissions.clear();
                permissionBytes.set(rights.length());
            }
            permissions.put(rights.copy(), known);
        }
        return known;
    }

    /** The value types that these commands create. */
    public ValueTypes values() {
        return values;
    }

    /** Finds a command by its full name, case-insensitively: {@code "get"}, {@code "client|list"}. */
    public Optional<Command> named(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
        return Optional.ofNullable(find(bytes, 0, bytes.length));
    }

    /** Finds the command, checks its arity and records its feature level in the args; throws Redis' error otherwise. */
    public Command require(Args args) {
        Command command = first(args);
        if (command == null) {
            throw unknown(args);
        }
        if (command.spec().isContainer() && args.count() > 1) {
            command = second(command, args);
            if (command == null) {
                throw unknownSubcommand(args);
            }
        }
        if (!command.spec().accepts(args.count())) {
            throw new CommandException(wrongArity(command.spec()));
        }
        args.requireLevel(command.spec().groupLevel());
        return command;
    }

    /** Finds a command that was found before; a failure now means that this version is too old. */
    public Command requireAgain(Args args) {
        try {
            return require(args);
        } catch (CommandException _) {
            throw NewerVersionException.unknown(
                    Errors.quoting("the command ", args.bytesAt(0), "").toString());
        }
    }

    /** Finds the command without checking its arity; empty if it is unknown. */
    public Optional<Command> find(Args args) {
        Command command = first(args);
        if (command != null && command.spec().isContainer() && args.count() > 1) {
            command = second(command, args);
        }
        return Optional.ofNullable(command);
    }

    private @Nullable Command first(Args args) {
        Command command = find(args.array(), args.startAt(0), args.lengthAt(0));
        // "CLIENT|LIST" is a name in this table, but clients cannot send it as one argument.
        return command == null || command.spec().isSubcommand() ? null : command;
    }

    private @Nullable Command second(Command container, Args args) {
        byte[] joined = (container.spec().name() + "|" + args.bytesAt(1)).getBytes(StandardCharsets.UTF_8);
        return find(joined, 0, joined.length);
    }

    private @Nullable Command find(byte[] array, int start, int length) {
        long head = head(array, start, length);
        int slot = hash(head, length) & (slots.length - 1);
        while (true) {
            Command command = slots[slot];
            if (command == null || (heads[slot] == head && matchesAfterHead(names[slot], array, start, length))) {
                return command;
            }
            slot = (slot + 1) & (slots.length - 1);
        }
    }

    private static boolean matchesAfterHead(byte[] name, byte[] array, int start, int length) {
        if (name.length != length) {
            return false;
        }
        for (int i = Long.BYTES; i < length; i++) {
            if (name[i] != upper(array[start + i])) {
                return false;
            }
        }
        return true;
    }

    /** The first eight bytes of a name, upper-cased, little-endian and zero-padded. */
    private static long head(byte[] array, int start, int length) {
        long bytes = 0;
        if (length > 0 && array.length - start >= Long.BYTES) {
            bytes = (long) LONG.get(array, start) & (-1L >>> (Long.SIZE - Byte.SIZE * Math.min(length, Long.BYTES)));
        } else {
            for (int i = 0; i < length; i++) {
                bytes |= (array[start + i] & 0xFFL) << (Byte.SIZE * i);
            }
        }
        // Upper-cases all eight at once: bit 7 of a byte is set in fromA if it is at least 'a', in beyondZ if above
        // 'z'; shifted by two it is the case bit, 0x20.
        long low = bytes & (0x7F * EACH_BYTE);
        long fromA = low + (0x80 - 'a') * EACH_BYTE;
        long beyondZ = low + (0x7F - 'z') * EACH_BYTE;
        long lowerCase = fromA & ~beyondZ & ~bytes & (EACH_BYTE << 7);
        return bytes ^ (lowerCase >>> 2);
    }

    private static int hash(long head, int length) {
        return (int) (((head + length) * 0x9E3779B97F4A7C15L) >>> 40);
    }

    private static byte upper(byte b) {
        return b >= 'a' && b <= 'z' ? (byte) (b - 32) : b;
    }

    /** The error for a wrong argument count. A rejected EXEC also discards its transaction, and its error says so. */
    private static Reply.Failure wrongArity(Spec spec) {
        Reply.Failure failure = Errors.wrongArity(spec.name());
        return spec.has(Flag.ENDS_TRANSACTION)
                ? Errors.execAborted(failure.line().substring("ERR ".length()))
                : failure;
    }

    /** The error for an unknown subcommand. */
    public static CommandException unknownSubcommand(Args args) {
        String container = Casing.upper(args.textAt(0));
        return new CommandException(Errors.quoting(
                "ERR unknown subcommand '",
                start(args.bytesAt(1), QUOTED_BYTES_MAX),
                "'. Try " + container + " HELP."));
    }

    /**
     * The error for an unknown command, as in commandCheckExistence in server.c: the name, then the first arguments up
     * to a byte limit.
     */
    private static CommandException unknown(Args args) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        String before = FailureKind.NO_SUCH_COMMAND.prefix();
        line.writeBytes(
                Errors.quoting(before, start(args.bytesAt(0), QUOTED_BYTES_MAX), "', with args beginning with: ")
                        .toArray());
        int end = line.size() + QUOTED_BYTES_MAX;
        for (int i = 1; i < args.count() && line.size() < end; i++) {
            Bytes word = start(args.bytesAt(i), end - line.size());
            line.writeBytes(Errors.quoting("'", word, "' ").toArray());
        }
        return new CommandException(Bytes.of(line.toByteArray()));
    }

    private static Bytes start(Bytes word, int bytesMax) {
        return word.slice(0, Math.min(word.length(), bytesMax));
    }
}
