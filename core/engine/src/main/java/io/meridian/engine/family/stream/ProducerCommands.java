// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static io.meridian.engine.command.Family.STREAM;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** XCFGSET and XIDMPRECORD, which manage a stream's deduplication of idempotent producers. */
public final class ProducerCommands {
    public static final List<Command> ALL = List.of(
            STREAM.write("XCFGSET", -2, key(1, RW, UPDATE), "8.6.0", ProducerCommands::configure, FAST),
            STREAM.write("XIDMPRECORD", 5, key(1, RW, UPDATE), "8.6.2", ProducerCommands::record, DENYOOM, FAST));

    /** XIDMPRECORD's reply if the idempotent ID belongs to another entry. */
    public static final Reply.Failure ID_IN_USE =
            new Reply.Failure("ERR IID already exists for this producer with a different stream ID");

    private ProducerCommands() {}

    private static StreamValue find(Keyspace keys, Bytes key) {
        return keys.findToChange(key, StreamValue.class).orElseThrow(() -> new CommandException(Errors.NO_SUCH_KEY));
    }

    private static Mutation configure(Args args) {
        Bytes key = args.bytesAt(1);
        LateOptions<Retention> options = LateOptions.of(() -> Retention.parse(new ArgReader(args, 2)));
        return (keys, _) -> {
            StreamValue stream = find(keys, key);
            Producers producers = stream.producers().orElseGet(Producers::new);
            Retention retention = options.checked();
            if (producers.configure(
                    retention.seconds == null ? producers.seconds() : retention.seconds,
                    retention.entriesMax == null ? producers.entriesMax() : retention.entriesMax)) {
                stream.setProducers(producers);
                keys.changed(key);
            }
            return Reply.OK;
        };
    }

    /** The retention time and the entries per producer; null leaves a setting unchanged. */
    private record Retention(
            @Nullable Integer seconds, @Nullable Integer entriesMax) {
        static Retention parse(ArgReader options) {
            Integer seconds = null;
            Integer entries = null;
            while (options.hasNext()) {
                if (options.take("IDMP-DURATION", 1)) {
                    seconds = number(options, seconds, "IDMP-DURATION", Producers.SECONDS_MAX, "seconds");
                } else if (options.take("IDMP-MAXSIZE", 1)) {
                    entries = number(options, entries, "IDMP-MAXSIZE", Producers.ENTRIES_MAX, "entries");
                } else {
                    throw Errors.syntax();
                }
            }
            if (seconds == null && entries == null) {
                throw new CommandException("ERR At least one parameter must be specified");
            }
            return new Retention(seconds, entries);
        }

        private static int number(ArgReader options, @Nullable Integer given, String option, int max, String unit) {
            if (given != null) {
                throw new CommandException("ERR " + option + " specified multiple times");
            }
            long number = options.nextLong();
            if (number < 1 || number > max) {
                throw new CommandException("ERR " + option + " must be between 1 and " + max + " " + unit);
            }
            return (int) number;
        }
    }

    /** XIDMPRECORD: records the producer and idempotent ID of an existing entry. */
    private static Mutation record(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes producer = args.bytesAt(2);
        Bytes idempotentId = args.bytesAt(3);
        StreamId id = StreamId.parse(args.bytesAt(4));
        if (producer.isEmpty()) {
            throw new CommandException("ERR producer ID must be non-empty");
        }
        if (idempotentId.isEmpty()) {
            throw new CommandException("ERR idempotent ID must be non-empty");
        }
        return (keys, at) -> {
            StreamValue stream = find(keys, key);
            if (!stream.contains(id)) {
                throw new CommandException("ERR No such message in stream");
            }
            long now = StreamCommands.unixMillis(keys, at);
            Producers producers = stream.producers().orElseGet(Producers::new);
            Optional<StreamId> known = producers.find(producer, idempotentId, now);
            if (known.isPresent() && !known.get().equals(id)) {
                throw new CommandException(ID_IN_USE);
            }
            if (known.isEmpty()) {
                producers.add(producer, idempotentId, id, now);
                stream.setProducers(producers);
                keys.changed(key);
            }
            return Reply.OK;
        };
    }
}
