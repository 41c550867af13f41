// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static io.meridian.engine.command.Family.GENERIC;
import static io.meridian.engine.command.Flag.DANGEROUS;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** DUMP and RESTORE. */
public final class DumpCommands {
    public static final List<Command> ALL = List.of(
            GENERIC.read("DUMP", 2, key(1), "2.6.0", DumpCommands::dump),
            GENERIC.write("RESTORE", -4, key(1, OW, UPDATE), "2.6.0", DumpCommands::restore, DENYOOM, DANGEROUS));

    /** The maximum number of bytes that decompression may add to a payload; a few bytes can expand to gigabytes. */
    static final long EXPANDED_MAX = 4 * StringValue.BYTES_MAX;

    /**
     * The maximum number of elements in a payload, unless it has more bytes than that. Each element takes time, however
     * well it compresses.
     */
    private static final int ELEMENTS_MAX = 1 << 20;

    /** A payload up to this length is encoded only once. */
    private static final int UNMEASURED_BYTES = 256 << 10;

    /** The approximate size of an element, for estimating element counts from byte sizes. */
    private static final int ELEMENT_BYTES = 16;

    /** The heap that a reference to one part of a large value takes. */
    private static final int PART_OVERHEAD_BYTES = 32;

    private static final Reply.Failure TOO_LONG =
            Reply.Failure.limit("ERR the payload would take more than 64 MiB: copy the value in parts");
    private static final Reply.Failure TOO_LARGE =
            Reply.Failure.limit("ERR what is packed in the payload takes more than 256 MiB");
    private static final Reply.Failure TOO_MANY =
            Reply.Failure.limit("ERR what is packed in the payload has more than 1,048,576 elements");
    private static final Reply.Failure BUSY = new Reply.Failure("BUSYKEY Target key name already exists.");
    private static final Reply.Failure NEGATIVE_TTL = new Reply.Failure("ERR Invalid TTL value, must be >= 0");
    private static final Reply.Failure NEGATIVE_IDLE_TIME =
            new Reply.Failure("ERR Invalid IDLETIME value, must be >= 0");
    private static final Reply.Failure BAD_FREQUENCY =
            new Reply.Failure("ERR Invalid FREQ value, must be >= 0 and <= 255");
    private static final Reply.Failure WRONG_CHECKSUM =
            new Reply.Failure("ERR DUMP payload version or checksum are wrong");
    private static final Reply.Failure BAD_FORMAT = new Reply.Failure("ERR Bad data format");

    private static final int FREQUENCY_MAX = 255;

    private DumpCommands() {}

    private static Query dump(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key)
                .<Reply>map(value -> new Reply.Bulk(payload(value, keys)))
                .orElse(Reply.NIL);
    }

    private static Bytes payload(Value value, KeyspaceView keys) {
        keys.chargeWork(value.memoryBytes() / ELEMENT_BYTES);
        if (value instanceof HashValue hash && hash.nextFieldExpiry() != KeyspaceView.NEVER) {
            // Skipping expired fields is charged as work, which a second pass would change for old log entries.
            return payload(value, keys, Math.min(value.memoryBytes(), StringValue.BYTES_MAX));
        }
        // A long payload is measured first, so that it is counted before it is allocated, and its buffer never grows.
        long[] measured = {0};
        Bytes rest = payload(value, keys, ByteWriter.chunked(UNMEASURED_BYTES, full -> {
            measured[0] += full.length();
            full.clear();
            if (measured[0] > StringValue.BYTES_MAX) {
                throw new CommandException(TOO_LONG);
            }
        }));
        // The writer asks for room for the longest form of a number.
        return measured[0] == 0 ? rest : payload(value, keys, measured[0] + rest.length() + 2 * Long.BYTES);
    }

    private static Bytes payload(Value value, KeyspaceView keys, long capacity) {
        keys.expectMemory(capacity);
        return payload(value, keys, ByteWriter.chunked((int) capacity, (int) StringValue.BYTES_MAX, _ -> {
            throw new CommandException(TOO_LONG);
        }));
    }

    private static Bytes payload(Value value, KeyspaceView keys, ByteWriter out) {
        int version = RdbValues.write(new RdbWriter(out), value, keys);
        Payload.seal(out, version);
        return out.toBytes();
    }

    private static Mutation restore(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes payload = args.bytesAt(3);
        Options options = Options.parse(args);
        ExpiryOption expiry = new ExpiryOption(false, options.isAbsolute, args.bytesAt(2));
        return (keys, at) -> {
            if (!options.replaces && keys.exists(key)) {
                throw new CommandException(BUSY);
            }
            long millis = expiry.number();
            if (millis < 0) {
                throw new CommandException(NEGATIVE_TTL);
            }
            boolean mayBeLarge = keys.isImporting() && keys.featureLevel() >= FeatureLevels.LEVEL_4;
            Value value;
            if (mayBeLarge && keys.featureLevel() >= FeatureLevels.LEVEL_5 && !payload.isEmpty()) {
                value = loaded(key, payload, keys, at.seed());
                keys.recordLoad(value.memoryBytes());
            } else {
                value = mayBeLarge && payload.isEmpty()
                        ? valueOfParts(key, keys, at.seed())
                        : value(
                                payload,
                                bytes -> new DecodeLimits(keys::checkAvailable, bytes, mayBeLarge),
                                keys,
                                at.seed());
                keys.reserve(value.memoryBytes());
            }
            long expiryMillis = millis == 0 ? Keyspace.NEVER : expiry.expiryMillis(millis, keys, "RESTORE");
            keys.put(key, value, expiryMillis);
            return Reply.OK;
        };
    }

    /** Decodes a value of an import or a restore, which may take all free memory. */
    private static Value loaded(Bytes key, Bytes payload, Keyspace keys, long seed) {
        long length = ValueParts.lengthIn(payload);
        if (length > 0) {
            try {
                return ValueParts.take(key, length, keys, seed);
            } catch (CorruptBytesException _) {
                throw new CommandException(BAD_FORMAT);
            }
        }
        LongConsumer memory = bytes -> {
            if (!keys.canLoad(bytes)) {
                throw new CommandException(Errors.OUT_OF_MEMORY);
            }
        };
        Value value = value(payload, bytes -> new LoadGuard(bytes, LoadGuard.UNCOUNTED_BYTES, memory), keys, seed);
        memory.accept(value.memoryBytes());
        return value;
    }

    /** @param guard receives the length of the encoding */
    private static Value value(Bytes payload, LongFunction<RdbReader.MemoryGuard> guard, Keyspace keys, long seed) {
        int workUnits = payload.length() / ELEMENT_BYTES;
        keys.chargeWork(workUnits);
        return keys.prepare(workUnits, () -> {
            Bytes content = Payload.open(payload).orElseThrow(() -> new CommandException(WRONG_CHECKSUM));
            return decode(new RdbReader(new ByteReader(content), guard.apply(content.length())), keys, seed);
        });
    }

    /**
     * Decodes a value in the form that feature level 4 has instead of {@link ValueParts}: its encoding is in a list
     * under the value's own key, uncompressed. The list stays meanwhile, so the value needs memory twice.
     */
    private static Value valueOfParts(Bytes key, Keyspace keys, long seed) {
        ListValue list = keys.find(key, ListValue.class).orElseThrow(() -> new CommandException(BAD_FORMAT));
        keys.chargeWork(list.memoryBytes() / ELEMENT_BYTES);
        // Covers the joining of a long string, and the references to many short parts.
        keys.checkAvailable(list.memoryBytes() + list.size() * PART_OVERHEAD_BYTES);
        List<Bytes> parts = new ArrayList<>();
        list.forEach(0, list.size(), parts::add);
        long bytes = parts.stream().mapToLong(Bytes::length).sum();
        return decode(
                new RdbReader(ByteReader.ofChunks(parts), new DecodeLimits(keys::checkAvailable, bytes, true)),
                keys,
                seed);
    }

    private static Value decode(RdbReader in, Keyspace keys, long seed) {
        try {
            return RdbValues.read(in, keys, seed);
        } catch (CorruptBytesException _) {
            throw new CommandException(BAD_FORMAT);
        }
    }

    /**
     * Rejects a payload that expands too much while it is being decoded.
     *
     * @param memory receives the value's expected size in bytes, and may reject it too
     * @param mayBeLarge whether only the memory limits the expansion, as the field names of a long stream may need
     */
    record DecodeLimits(LongConsumer memory, long payloadBytes, boolean mayBeLarge) implements RdbReader.MemoryGuard {
        @Override
        public void expands(long bytes) {
            if (bytes > EXPANDED_MAX && !mayBeLarge) {
                throw new CommandException(TOO_LARGE);
            }
            memory.accept(bytes);
        }

        @Override
        public void grows(long elements, long memoryBytes) {
            if (elements > Math.max(ELEMENTS_MAX, payloadBytes)) {
                throw new CommandException(TOO_MANY);
            }
            memory.accept(memoryBytes);
        }
    }

    /**
     * The options after the payload. IDLETIME and FREQ are validated and then ignored.
     *
     * @param isAbsolute whether the TTL argument is an absolute Unix time (ABSTTL)
     */
    private record Options(boolean replaces, boolean isAbsolute) {
        static Options parse(Args args) {
            boolean replaces = false;
            boolean isAbsolute = false;
            boolean hasIdleTime = false;
            boolean hasFrequency = false;
            ArgReader reader = new ArgReader(args, 4);
            while (reader.hasNext()) {
                if (reader.take("REPLACE")) {
                    replaces = true;
                } else if (reader.take("ABSTTL")) {
                    isAbsolute = true;
                } else if (!hasFrequency && reader.take("IDLETIME", 1)) {
                    hasIdleTime = true;
                    if (reader.nextLong() < 0) {
                        throw new CommandException(NEGATIVE_IDLE_TIME);
                    }
                } else if (!hasIdleTime && reader.take("FREQ", 1)) {
                    hasFrequency = true;
                    long frequency = reader.nextLong();
                    if (frequency < 0 || frequency > FREQUENCY_MAX) {
                        throw new CommandException(BAD_FREQUENCY);
                    }
                } else {
                    throw Errors.syntax();
                }
            }
            return new Options(replaces, isAbsolute);
        }
    }
}
