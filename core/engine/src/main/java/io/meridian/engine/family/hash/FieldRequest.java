// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryCondition;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.option.LateOptions;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of a field expiry command: a key, options, FIELDS, a count, and that many fields or field-value
 * pairs.
 */
final class FieldRequest {
    private static final Reply.Failure MISPLACED =
            new Reply.Failure("ERR Mandatory argument FIELDS is missing or not at the right position");
    private static final Reply.Failure NO_MATCH =
            new Reply.Failure("ERR The `numfields` parameter must match the number of arguments");
    private static final Reply.Failure NO_NUMBER = new Reply.Failure("ERR Number of fields must be a positive integer");
    private static final Reply.Failure NO_NUMBER_TO_EXPIRE =
            new Reply.Failure("ERR Parameter `numFields` should be greater than 0");
    private static final Reply.Failure NO_NUMBER_TO_SET = new Reply.Failure("ERR invalid number of fields");
    private static final Reply.Failure NEGATIVE_EXPIRY = new Reply.Failure("ERR invalid expire time, must be >= 0");
    private static final Reply.Failure SEVERAL_CONDITIONS =
            new Reply.Failure("ERR Only one of FXX or FNX arguments can be specified");
    private static final Reply.Failure SEVERAL_EXPIRIES =
            new Reply.Failure("ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified");

    private final String command;
    private final Bytes key;
    private @Nullable ExpiryOption expiry;
    private ExpiryCondition condition = ExpiryCondition.NONE;
    private boolean persists;
    private boolean keepsTtl;
    private boolean onlyIfNoneExists;
    private boolean onlyIfAllExist;
    // The fields. They are parsed last, so obtaining them proves that the whole command is well-formed.
    private final LateOptions<List<Bytes>> fields;

    /** @param parser consumes the arguments after the key, and returns the fields */
    private FieldRequest(String command, Args args, BiFunction<FieldRequest, ArgReader, List<Bytes>> parser) {
        this.command = command;
        this.key = args.bytesAt(1);
        this.fields = LateOptions.of(() -> parser.apply(this, new ArgReader(args, 2)));
    }

    /** Parses a command without options. */
    static FieldRequest of(String command, Args args) {
        return new FieldRequest(command, args, (_, reader) -> names(reader, NO_NUMBER));
    }

    /** Parses HEXPIRE and its variants: an expiry and an optional condition. */
    static FieldRequest ofExpire(String command, Args args, boolean inSeconds, boolean isAbsolute) {
        return new FieldRequest(command, args, (request, reader) -> {
            request.expiry = new ExpiryOption(inSeconds, isAbsolute, reader.next());
            request.condition = ExpiryCondition.takeOne(reader);
            return names(reader, NO_NUMBER_TO_EXPIRE);
        });
    }

    /** Parses HGETEX: an optional expiry, or PERSIST. */
    static FieldRequest ofGet(Args args) {
        return new FieldRequest("HGETEX", args, (request, reader) -> {
            request.expiry = ExpiryOption.take(reader);
            request.persists = request.expiry == null && reader.take("PERSIST");
            if (reader.remaining() < 2) {
                throw request.wrongArity();
            }
            return names(reader, NO_NUMBER);
        });
    }

    /** Parses HSETEX: options in any order, then field-value pairs. */
    static FieldRequest ofSet(Args args) {
        return new FieldRequest("HSETEX", args, (request, reader) -> {
            while (!reader.take("FIELDS")) {
                request.takeSetOption(reader);
            }
            return request.pairs(reader);
        });
    }

    private static List<Bytes> names(ArgReader reader, Reply.Failure noNumber) {
        if (!reader.take("FIELDS")) {
            throw new CommandException(MISPLACED);
        }
        List<Bytes> names = reader.countedKeys(noNumber, noNumber, NO_MATCH);
        if (reader.hasNext()) {
            throw new CommandException(NO_MATCH);
        }
        return names;
    }

    private void takeSetOption(ArgReader reader) {
        boolean hasExpiry = expiry != null || keepsTtl;
        boolean hasCondition = onlyIfNoneExists || onlyIfAllExist;
        ExpiryOption nextExpiry = ExpiryOption.take(reader);
        if (nextExpiry != null || reader.take("KEEPTTL")) {
            if (hasExpiry) {
                throw new CommandException(SEVERAL_EXPIRIES);
            }
            expiry = nextExpiry;
            keepsTtl = nextExpiry == null;
            return;
        }
        boolean isForNew = reader.take("FNX");
        if (!isForNew && !reader.take("FXX")) {
            throw new CommandException(Errors.quoting("ERR unknown argument: ", reader.next(), ""));
        }
        if (hasCondition) {
            throw new CommandException(SEVERAL_CONDITIONS);
        }
        onlyIfNoneExists = isForNew;
        onlyIfAllExist = !isForNew;
    }

    private List<Bytes> pairs(ArgReader reader) {
        if (reader.remaining() < 3) {
            throw wrongArity();
        }
        long count = reader.nextLong(NO_NUMBER_TO_SET);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new CommandException(NO_NUMBER_TO_SET);
        }
        if (reader.remaining() != 2 * count) {
            throw wrongArity();
        }
        return reader.rest();
    }

    private CommandException wrongArity() {
        return new CommandException(Errors.wrongArity(command));
    }

    Bytes key() {
        return key;
    }

    /**
     * The requested expiry in group time, which may be in the past; NEVER if none was given. Rejects a malformed
     * command. Call this before any other method, because Redis validates the expiry before the arguments that follow
     * it.
     */
    long checkedExpiry(KeyspaceView keys) {
        long expiryMillis = expiry == null ? KeyspaceView.NEVER : expiryMillis(expiry, keys);
        var _ = fields.checked();
        return expiryMillis;
    }

    /** Rejects a malformed command that takes no expiry. Call this before any other method. */
    void check(KeyspaceView keys) {
        var _ = checkedExpiry(keys);
    }

    private long expiryMillis(ExpiryOption option, KeyspaceView keys) {
        long number = option.number();
        if (number < 0) {
            throw new CommandException(NEGATIVE_EXPIRY);
        }
        long amountMillis = option.amountMillis(number, command);
        long fromMillis = option.isAbsolute() ? 0 : keys.nowMillis() - keys.aheadMillis();
        if (amountMillis > HashValue.EXPIRY_MILLIS_MAX - fromMillis) {
            throw Errors.invalidExpire(command);
        }
        return fromMillis + amountMillis + keys.aheadMillis();
    }

    /** The fields; for HSETEX, each is followed by its value. */
    List<Bytes> fields() {
        return fields.checked();
    }

    /** The condition that compares the new expiry with the field's current one. */
    ExpiryCondition condition() {
        return condition;
    }

    /** Whether to remove the fields' expiry (PERSIST). */
    boolean persists() {
        return persists;
    }

    /** Whether fields keep their expiry when they are set (KEEPTTL). */
    boolean keepsTtl() {
        return keepsTtl;
    }

    /** Whether the fields are set only if none exists (FNX) or all exist (FXX). */
    boolean isConditional() {
        return onlyIfNoneExists || onlyIfAllExist;
    }

    /** Whether FNX or FXX permits the write, given how many of the fields exist. */
    boolean allows(int existing, int all) {
        return (!onlyIfAllExist || existing == all) && (!onlyIfNoneExists || existing == 0);
    }
}
