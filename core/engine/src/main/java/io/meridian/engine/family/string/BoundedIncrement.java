// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.LongDouble;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.value.StringValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** INCREX: increments a number within bounds, and optionally sets the key's expiry. */
final class BoundedIncrement {
    private static final String NAME = "INCREX";

    private static final Reply.Failure NO_INTEGER =
            new Reply.Failure("ERR Increment is not an integer or out of range");
    private static final Reply.Failure NO_FLOAT = new Reply.Failure("ERR Increment is not a valid float");
    private static final Reply.Failure INFINITE_INCREMENT =
            new Reply.Failure("ERR BYFLOAT increment cannot be Infinity");
    private static final Reply.Failure INFINITE_VALUE = new Reply.Failure("ERR value cannot be Infinity");
    private static final Reply.Failure BOUNDS_REVERSED = new Reply.Failure("ERR LBOUND can't be greater than UBOUND");
    private static final Reply.Failure NO_EXPIRY = new Reply.Failure("ERR ENX flag requires an expiration");
    private static final Reply.Failure OVERFLOW = new Reply.Failure("ERR applied increment would overflow");
    private static final Reply.Failure INFINITE_DIFFERENCE =
            new Reply.Failure("ERR applied increment would be Infinity");

    private @Nullable Long integer;
    private @Nullable LongDouble floatIncrement;
    private @Nullable Bytes lower;
    private @Nullable Bytes upper;
    private boolean saturates;
    private boolean persists;
    private boolean onlyIfPersistent;
    private @Nullable ExpiryOption expiry;

    private BoundedIncrement() {}

    /** Parses the options, each of which may be given once. */
    private static BoundedIncrement parse(ArgReader reader) {
        BoundedIncrement options = new BoundedIncrement();
        while (reader.hasNext()) {
            if (!options.takeAmount(reader) && !options.takeBound(reader) && !options.takeExpiry(reader)) {
                throw Errors.syntax();
            }
        }
        return options;
    }

    private boolean takeAmount(ArgReader reader) {
        if (integer != null || floatIncrement != null) {
            return false;
        }
        if (reader.take("BYINT", 1)) {
            integer = reader.nextLong(NO_INTEGER);
        } else if (reader.take("BYFLOAT", 1)) {
            floatIncrement = LongDouble.parse(reader.next()).orElseThrow(() -> new CommandException(NO_FLOAT));
            if (!floatIncrement.isFinite()) {
                throw new CommandException(INFINITE_INCREMENT);
            }
        } else {
            return false;
        }
        return true;
    }

    private boolean takeBound(ArgReader reader) {
        if (lower == null && reader.take("LBOUND", 1)) {
            lower = reader.next();
        } else if (upper == null && reader.take("UBOUND", 1)) {
            upper = reader.next();
        } else if (!saturates && reader.take("SATURATE")) {
            saturates = true;
        } else {
            return false;
        }
        return true;
    }

    private boolean takeExpiry(ArgReader reader) {
        if (!persists && !onlyIfPersistent && reader.take("ENX")) {
            onlyIfPersistent = true;
            return true;
        }
        if (persists || expiry != null) {
            return false;
        }
        if (!onlyIfPersistent && reader.take("PERSIST")) {
            persists = true;
            return true;
        }
        expiry = ExpiryOption.take(reader);
        return expiry != null;
    }

    static Mutation increment(Args args) {
        Bytes key = args.bytesAt(1);
        BoundedIncrement options = parse(new ArgReader(args, 2));
        Function<Optional<Bytes>, Outcome> addition =
                options.floatIncrement == null ? options.ofIntegers() : options.ofFloats(options.floatIncrement);
        if (options.onlyIfPersistent && options.expiry == null) {
            throw new CommandException(NO_EXPIRY);
        }
        long amountMillis = options.expiry == null ? 0 : options.expiry.amountMillis(NAME);
        return (keys, at) -> {
            // Reject an invalid expiry before looking at the key.
            long expiryMillis =
                    options.expiry == null ? KeyspaceView.NEVER : options.expiry.expiryMillis(amountMillis, keys, NAME);
            Outcome outcome = addition.apply(keys.find(key, StringValue.class).map(StringValue::peek));
            keys.chargeWork(LongDouble.workUnits(outcome.text.length())
                    + (options.floatIncrement == null ? 0 : options.floatIncrement.workUnits()));
            if (outcome.isApplied) {
                long kept = options.resultingExpiry(keys, key, expiryMillis);
                keys.put(key, new StringValue(outcome.text), kept);
                if (kept == expiryMillis) {
                    StringCommands.notifyExpiry(keys, key, expiryMillis);
                }
            }
            return outcome.reply;
        };
    }

    private long resultingExpiry(Keyspace keys, Bytes key, long requested) {
        long old = keys.expiryOf(key).orElse(KeyspaceView.NEVER);
        if (persists) {
            return KeyspaceView.NEVER;
        }
        boolean isChanged = expiry != null && (!onlyIfPersistent || old == KeyspaceView.NEVER);
        return isChanged ? requested : old;
    }

    /**
     * The outcome of an increment.
     *
     * @param text the new number, as stored
     * @param reply the new number and the increment that was actually applied
     */
    private record Outcome(boolean isApplied, Bytes text, Reply reply) {
        static Outcome of(long sum, long difference, boolean isApplied) {
            return new Outcome(
                    isApplied,
                    Numbers.format(sum),
                    new Reply.Array(List.of(Reply.Int.of(sum), Reply.Int.of(difference))));
        }

        static Outcome of(LongDouble sum, LongDouble difference, boolean isApplied) {
            Bytes text = sum.format();
            return new Outcome(
                    isApplied,
                    text,
                    new Reply.Array(List.of(new Reply.Decimal(text), new Reply.Decimal(difference.format()))));
        }
    }

    private Function<Optional<Bytes>, Outcome> ofIntegers() {
        long increment = integer == null ? 1 : integer;
        long min = lower == null ? Long.MIN_VALUE : bound(lower, "LBOUND");
        long max = upper == null ? Long.MAX_VALUE : bound(upper, "UBOUND");
        if (min > max) {
            throw new CommandException(BOUNDS_REVERSED);
        }
        return value -> {
            long old = value.map(Numbers::parseLong).orElse(0L);
            long sum = old + increment;
            boolean overflows = ((old ^ sum) & (increment ^ sum)) < 0;
            if (!overflows && sum >= min && sum <= max) {
                return Outcome.of(sum, increment, true);
            }
            if (!saturates) {
                return Outcome.of(old, 0, false);
            }
            long kept = (overflows ? increment >= 0 : sum > max) ? max : min;
            long difference = kept - old;
            if (((kept ^ old) & (kept ^ difference)) < 0) {
                throw new CommandException(OVERFLOW);
            }
            return Outcome.of(kept, difference, true);
        };
    }

    private static long bound(Bytes word, String name) {
        return Numbers.parseLong(
                word.array(),
                word.offset(),
                word.length(),
                new Reply.Failure("ERR " + name + " is not an integer or out of range"));
    }

    private Function<Optional<Bytes>, Outcome> ofFloats(LongDouble increment) {
        LongDouble min = lower == null ? LongDouble.MAX.negated() : floatBound(lower, "LBOUND");
        LongDouble max = upper == null ? LongDouble.MAX : floatBound(upper, "UBOUND");
        if (min.isAbove(max)) {
            throw new CommandException(BOUNDS_REVERSED);
        }
        return value -> {
            LongDouble old = value.map(
                            text -> LongDouble.parse(text).orElseThrow(() -> new CommandException(Errors.NOT_A_FLOAT)))
                    .orElse(LongDouble.ZERO);
            if (!old.isFinite()) {
                throw new CommandException(INFINITE_VALUE);
            }
            LongDouble sum = old.plus(increment);
            if (sum.isFinite() && !sum.isAbove(max) && !min.isAbove(sum)) {
                return Outcome.of(sum, sum.plus(old.negated()), true);
            }
            if (!saturates) {
                return Outcome.of(old, LongDouble.ZERO, false);
            }
            LongDouble kept = (sum.isFinite() ? sum.isAbove(max) : increment.isAbove(LongDouble.ZERO)) ? max : min;
            LongDouble difference = kept.plus(old.negated());
            if (!difference.isFinite()) {
                throw new CommandException(INFINITE_DIFFERENCE);
            }
            return Outcome.of(kept, difference, true);
        };
    }

    private static LongDouble floatBound(Bytes word, String name) {
        return LongDouble.parse(word).orElseThrow(() -> new CommandException("ERR " + name + " is not a valid float"));
    }
}
