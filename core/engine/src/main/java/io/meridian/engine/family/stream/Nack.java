// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XNACK, with which a consumer releases pending entries for others to claim immediately (t_stream.c, xnackCommand). */
final class Nack {
    private static final Reply.Failure BAD_MODE = new Reply.Failure("ERR mode must be SILENT, FAIL, or FATAL");
    private static final Reply.Failure BAD_COUNT = new Reply.Failure("ERR numids must be a positive integer");
    private static final Reply.Failure WRONG_COUNT = new Reply.Failure("ERR number of IDs doesn't match numids");
    private static final Reply.Failure NO_IDS = new Reply.Failure("ERR syntax error, expected IDS keyword");
    private static final Reply.Failure BAD_RETRY_COUNT =
            new Reply.Failure("ERR Invalid RETRYCOUNT value, must be >= 0");

    /** Why an entry is released, which determines its new delivery count. */
    private enum Mode {
        /** The consumer did not try to process it, so the delivery is not counted. */
        SILENT,
        /** Processing failed; the count is unchanged. */
        FAIL,
        /** The entry cannot be processed; the count is set to the maximum. */
        FATAL;

        long deliveryCount(long before) {
            return switch (this) {
                case SILENT -> Math.max(0, before - 1);
                case FAIL -> before;
                case FATAL -> Long.MAX_VALUE;
            };
        }
    }

    private final Mode mode;
    private List<Bytes> idArgs = List.of();
    private boolean isForced;
    private long deliveryCount = -1;

    private Nack(ArgReader options) {
        this.mode = mode(options);
        while (options.hasNext()) {
            if (options.take("IDS", 1)) {
                idArgs = counted(options);
            } else if (options.take("FORCE")) {
                isForced = true;
            } else if (options.take("RETRYCOUNT", 1)) {
                deliveryCount = options.nextLong();
                if (deliveryCount < 0) {
                    throw new CommandException(BAD_RETRY_COUNT);
                }
            } else {
                throw new CommandException(
                        new Reply.Failure(Errors.quoting("ERR Unrecognized XNACK option '", options.next(), "'")));
            }
        }
        if (idArgs.isEmpty()) {
            throw new CommandException(NO_IDS);
        }
    }

    private static List<Bytes> counted(ArgReader options) {
        long count = options.nextLong(BAD_COUNT);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new CommandException(BAD_COUNT);
        }
        return options.next(count, WRONG_COUNT);
    }

    private static Mode mode(ArgReader options) {
        for (Mode one : Mode.values()) {
            if (options.take(one.name())) {
                return one;
            }
        }
        throw new CommandException(BAD_MODE);
    }

    static Mutation release(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = args.bytesAt(2);
        LateOptions<Nack> options = LateOptions.of(() -> new Nack(new ArgReader(args, 3)));
        return (keys, _) -> {
            StreamValue stream = ConsumerGroupCommands.streamOf(keys, key, name);
            Nack request = options.checked();
            ConsumerGroup group = ConsumerGroupCommands.group(stream, key, name);
            if (request.isForced) {
                keys.checkNotOverdrawn();
            }
            long released = 0;
            // Parse all IDs before releasing any.
            for (StreamId id : request.idArgs.stream().map(StreamId::parse).toList()) {
                byte @Nullable [] pending = group.find(id);
                if (pending != null || (request.isForced && stream.contains(id))) {
                    long before = pending == null ? 0 : PendingEntry.deliveryCount(pending);
                    group.free(
                            id,
                            request.deliveryCount >= 0 ? request.deliveryCount : request.mode.deliveryCount(before));
                    released++;
                }
            }
            if (released > 0) {
                stream.changed(group);
                keys.changed(key);
            }
            return Reply.Int.of(released);
        };
    }
}
