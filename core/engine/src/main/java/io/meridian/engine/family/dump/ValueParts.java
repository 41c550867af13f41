// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.ZlibChunks;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads a value of any type and size, from feature level 5, with little more memory than the value takes.
 *
 * <pre>
 * DEL key
 * RPUSH key part                             for each part of the RDB encoding, see ZlibChunks
 * RESTORE key expiry parts:length ...        the length of that encoding
 * </pre>
 *
 * <p>The list is ordinary state, so snapshots and a new leader need nothing else to continue. RESTORE releases each
 * part as it decodes it.
 */
public final class ValueParts {
    /** The reply if the value does not fit. The parts are gone then, so a retry gets the same reply. */
    public static final Reply.Failure TOO_LARGE =
            new Reply.Failure("ERR a large value needs more memory than is free, or than its database may use");

    /** The most that a part expands to, which is an ordinary object for G1. */
    static final int PART_BYTES = 128 << 10;

    /** The start of RESTORE's payload. No real one has it, because its first byte is no type. */
    private static final Bytes PREFIX = Bytes.of("parts:");

    /** Few values take more than this multiple of their encoding. */
    private static final int MEMORY_PER_BYTE = 2;

    /** An encoding may be this multiple of its value and one string, which bounds the time that it takes to decode. */
    private static final int EXPANSION_MAX = 32;

    private ValueParts() {}

    /** Cuts an encoding into parts. Their number depends only on its length, so any node can continue a restore. */
    static final class Writer {
        private final Consumer<Bytes> parts;
        private final ByteWriter pending;
        private final ZlibChunks.Compressor zlib = new ZlibChunks.Compressor();
        private long length;

        /** @param parts its argument is valid only during the call */
        Writer(int partBytes, Consumer<Bytes> parts) {
            this.parts = parts;
            this.pending = ByteWriter.chunked(Math.min(partBytes, PART_BYTES), _ -> flush());
        }

        void add(Bytes encoded) {
            length += encoded.length();
            pending.raw(encoded.array(), encoded.offset(), encoded.length());
        }

        /** Emits the last part, and returns the payload of the RESTORE. */
        Bytes finish() {
            flush();
            return Bytes.of(PREFIX.toString() + length);
        }

        private void flush() {
            parts.accept(zlib.compress(pending.toBytes()));
            pending.clear();
        }
    }

    /** The length of the encoding that a RESTORE's payload announces; 0 for any other payload. */
    static long lengthIn(Bytes payload) {
        return payload.length() > PREFIX.length()
                        && payload.slice(0, PREFIX.length()).equals(PREFIX)
                ? Math.clamp(
                        Numbers.asLong(payload.slice(PREFIX.length(), payload.length()))
                                .orElse(0),
                        0,
                        Long.MAX_VALUE / MEMORY_PER_BYTE)
                : 0;
    }

    /** About the most heap that an imported command decodes from parts; 0 unless it is such a RESTORE. */
    public static long decodedBytes(Args line) {
        return line.count() > 3 && line.isWord(0, "RESTORE") ? MEMORY_PER_BYTE * lengthIn(line.bytesAt(3)) : 0;
    }

    /**
     * Removes the list of parts, even if it then throws, and returns their value. Throws CorruptBytesException if they
     * are malformed.
     */
    static Value take(Bytes key, long length, Keyspace keys, long seed) {
        ListValue list = keys.findToChange(key, ListValue.class).orElseThrow(() -> new CommandException(TOO_LARGE));
        LongConsumer memory = bytes -> {
            if (!keys.canLoad(bytes)) {
                throw new CommandException(TOO_LARGE);
            }
        };
        // The copy shares the parts. The original is emptied, so that no stale reference to it retains them.
        ListValue parts = list.frozen();
        list.trim(0, 0);
        keys.changed(key);
        Value value = decode(parts, new LoadGuard(length, LoadGuard.UNCOUNTED_BYTES, memory), keys, seed);
        memory.accept(value.memoryBytes());
        return value;
    }

    /** Decodes the parts, and removes each from the list as it reads it. */
    static Value decode(ListValue parts, LoadGuard guard, KeyspaceView keys, long seed) {
        Reader reader = new Reader(parts, guard);
        Value value = RdbValues.read(new RdbReader(new ByteReader(Bytes.EMPTY, reader::next), guard), keys, seed);
        if (value instanceof StringValue string) {
            StringValue.checkLength(string.peek().length());
        }
        return value;
    }

    /** Expands and releases one part at a time. */
    private static final class Reader {
        private final ListValue parts;
        private final LoadGuard guard;
        private final ZlibChunks.Expander zlib = new ZlibChunks.Expander();
        private long readBytes;

        Reader(ListValue parts, LoadGuard guard) {
            this.parts = parts;
            this.guard = guard;
        }

        @Nullable
        Bytes next() {
            if (parts.isEmpty()) {
                return null;
            }
            Bytes content = zlib.expand(parts.popFirst());
            readBytes += content.length();
            if (readBytes - StringValue.BYTES_MAX > EXPANSION_MAX * guard.bytes()) {
                throw new CorruptBytesException("an encoding is far longer than its value");
            }
            return content;
        }
    }
}
