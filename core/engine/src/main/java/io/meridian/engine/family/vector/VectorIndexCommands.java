// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import static io.meridian.engine.command.Family.VECTOR;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RM;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.option.ArgReader;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Upstash's {@code VECTOR.*} commands. */
public final class VectorIndexCommands {
    public static final List<Command> ALL = Stream.of(
                    VECTOR.write("VECTOR.ADD", -5, key(1, RW, UPDATE), "0.4.0", VectorIndexCommands::add, DENYOOM),
                    VECTOR.read("VECTOR.COUNT", 2, key(1, RO), "0.4.0", VectorIndexCommands::count, FAST, CACHEABLE),
                    VECTOR.write(
                            "VECTOR.CREATE", -6, key(1, RW, INSERT), "0.4.0", VectorIndexCommands::create, DENYOOM),
                    VECTOR.write("VECTOR.DEL", 3, key(1, RW, DELETE), "0.4.0", VectorIndexCommands::remove, FAST),
                    VECTOR.write("VECTOR.DROP", 2, key(1, RM, DELETE), "0.4.0", VectorIndexCommands::drop),
                    VECTOR.read("VECTOR.GET", 3, key(1), "0.4.0", VectorIndexCommands::get, CACHEABLE),
                    VECTOR.read("VECTOR.INFO", 2, key(1, RO), "0.4.0", VectorIndexCommands::info, FAST, CACHEABLE),
                    VECTOR.read("VECTOR.QUERY", -6, key(1), "0.4.0", VectorIndexCommands::query))
            .map(command -> command.atLevel(FeatureLevels.LEVEL_4))
            .toList();

    /** Limit (commands): Hits of one {@code VECTOR.QUERY} | {TOP_MAX} | The command is refused */
    static final int TOP_MAX = 1_000;

    /** How far a length may be from 1 for the metric DOT; enough for embeddings that were rounded to 16 bits. */
    private static final double UNIT_TOLERANCE = 1e-3;

    private VectorIndexCommands() {}

    private static Mutation create(Args args) {
        Bytes key = args.bytesAt(1);
        long givenDimension = 0;
        Bytes givenMetric = Bytes.EMPTY;
        boolean isExistingOk = false;
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("DIM", 1)) {
                givenDimension = reader.nextLong();
            } else if (reader.take("METRIC", 1)) {
                givenMetric = reader.next();
            } else if (reader.take("EXISTSOK")) {
                isExistingOk = true;
            } else {
                throw Errors.syntax();
            }
        }
        long dimension = within("DIM", givenDimension, VectorIndexValue.DIMENSION_MAX);
        if (VectorIndexValue.Metric.named(givenMetric).isEmpty()) {
            throw new CommandException("ERR METRIC must be COSINE, EUCLIDEAN or DOT");
        }
        Bytes metric = givenMetric;
        boolean mayExist = isExistingOk;
        return (keys, _) -> {
            VectorIndexValue wanted = new VectorIndexValue(dimension, metric);
            Optional<VectorIndexValue> found = keys.find(key, VectorIndexValue.class);
            if (found.isEmpty()) {
                keys.put(key, wanted, Keyspace.NEVER);
                return Reply.ONE;
            }
            if (!mayExist) {
                throw about(key, " already exists");
            }
            if (found.get().dimension != wanted.dimension || found.get().metric != wanted.metric) {
                throw about(key, " already exists with a different configuration");
            }
            return Reply.ZERO;
        };
    }

    private static Mutation add(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes id = args.bytesAt(2);
        if (id.isEmpty()) {
            throw new CommandException("ERR the id must not be empty");
        }
        ArgReader reader = new ArgReader(args, 3);
        float[] vector = vector(reader);
        if (reader.hasNext()) {
            throw Errors.syntax();
        }
        return (keys, _) -> {
            VectorIndexValue index = required(keys.findToChange(key, VectorIndexValue.class), key);
            boolean isNew = index.put(id, encoded(index, vector), Bytes.EMPTY);
            keys.changed(key);
            return isNew ? Reply.ONE : Reply.ZERO;
        };
    }

    private static Mutation remove(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes id = args.bytesAt(2);
        return (keys, _) -> {
            if (!required(keys.findToChange(key, VectorIndexValue.class), key).remove(id)) {
                return Reply.ZERO;
            }
            keys.changed(key);
            return Reply.ONE;
        };
    }

    private static Mutation drop(Args args) {
        Bytes key = args.bytesAt(1);
        return (keys, _) -> {
            // The type alone needs no cold value to be read.
            if (keys.typeOf(key)
                    .filter(type -> !type.equals(VectorIndexValue.TYPE))
                    .isPresent()) {
                throw Errors.wrongType();
            }
            return keys.remove(key) ? Reply.ONE : Reply.ZERO;
        };
    }

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes id = args.bytesAt(2);
        return keys -> {
            VectorIndexValue index = required(keys.find(key, VectorIndexValue.class), key);
            keys.chargeWork(index.dimension);
            return index.vectorOf(id)
                    .map(vector -> Floats.reply(Floats.decode(vector, index.dimension)))
                    .orElse(Reply.NIL_ARRAY);
        };
    }

    private static Query count(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> Reply.Int.of(keys.find(key, VectorIndexValue.class)
                .map(VectorIndexValue::size)
                .orElse(0));
    }

    private static Query info(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, VectorIndexValue.class)
                .<Reply>map(index -> new Reply.Pairs(List.of(
                        Reply.Bulk.of("dimension"),
                        Reply.Int.of(index.dimension),
                        Reply.Bulk.of("metric"),
                        Reply.Bulk.of(index.metric.name()))))
                .orElse(Reply.NIL);
    }

    private static Query query(Args args) {
        Bytes key = args.bytesAt(1);
        long givenCount = 0;
        float[] givenVector = null;
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("TOPK", 1)) {
                givenCount = reader.nextLong();
            } else if (reader.take("PROFILE", 1)) {
                // An exact search satisfies every profile.
                if (Stream.of("FAST", "BALANCED", "PRECISE").noneMatch(reader.next()::isWord)) {
                    throw new CommandException("ERR PROFILE must be FAST, BALANCED or PRECISE");
                }
            } else if (givenVector == null) {
                givenVector = vector(reader);
            } else {
                throw Errors.syntax();
            }
        }
        if (givenVector == null) {
            throw Errors.syntax();
        }
        long count = within("TOPK", givenCount, TOP_MAX);
        float[] vector = givenVector;
        return keys -> {
            VectorIndexValue index = required(keys.find(key, VectorIndexValue.class), key);
            return new Reply.Array(index.nearest(keys, encoded(index, vector), count, _ -> true).stream()
                    .<Reply>map(hit -> new Reply.Array(List.of(new Reply.Bulk(hit.id()), hit.scoreReply())))
                    .toList());
        };
    }

    private static float[] vector(ArgReader reader) {
        int most = VectorIndexValue.DIMENSION_MAX;
        return (reader.take("BASE64-FP32", 1)
                        ? Floats.ofBlob(decodeBase64(reader.next()), most)
                        : Floats.read(reader, most))
                .orElseThrow(() -> new CommandException("ERR invalid vector: expected VALUES n x..., FP32 blob or "
                        + "BASE64-FP32 text, with 1 to " + most + " finite numbers"));
    }

    private static Bytes decodeBase64(Bytes text) {
        try {
            return Bytes.of(Base64.getDecoder().decode(text.toArray()));
        } catch (IllegalArgumentException _) {
            throw new CommandException("ERR invalid vector: the text after BASE64-FP32 is not Base64");
        }
    }

    private static Bytes encoded(VectorIndexValue index, float[] vector) {
        if (vector.length != index.dimension) {
            throw new CommandException(
                    "ERR vector dimension mismatch: expected " + index.dimension + ", got " + vector.length);
        }
        if (index.metric == VectorIndexValue.Metric.DOT && Math.abs(Floats.norm(vector) - 1) > UNIT_TOLERANCE) {
            throw new CommandException("ERR the metric DOT needs vectors of unit length");
        }
        return Floats.encode(vector);
    }

    private static long within(String option, long number, int max) {
        if (number < 1 || number > max) {
            throw new CommandException("ERR " + option + " must be from 1 to " + max);
        }
        return number;
    }

    private static VectorIndexValue required(Optional<VectorIndexValue> found, Bytes key) {
        return found.orElseThrow(() -> about(key, " is not found"));
    }

    private static CommandException about(Bytes key, String problem) {
        return new CommandException(Errors.quoting("ERR Index ", key, problem));
    }
}
