// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search.expression;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The functions of expressions, with the least and the most arguments of each. */
enum Builtin {
    ABS(1, 1),
    CASE(3, 3),
    CEIL(1, 1),
    CONTAINS(2, 2),
    DAY(1, 1),
    DAYOFMONTH(1, 1),
    DAYOFWEEK(1, 1),
    DAYOFYEAR(1, 1),
    EXISTS(1, 1),
    EXP(1, 1),
    FLOOR(1, 1),
    FORMAT(1, Integer.MAX_VALUE),
    GEODISTANCE(2, 4),
    HOUR(1, 1),
    LOG(1, 1),
    LOG2(1, 1),
    LOWER(1, 1),
    MATCHED_TERMS(0, 1),
    MINUTE(1, 1),
    MONTH(1, 1),
    MONTHOFYEAR(1, 1),
    PARSETIME(2, 2),
    SPLIT(1, 3),
    SQRT(1, 1),
    STARTSWITH(2, 2),
    STRLEN(1, 1),
    SUBSTR(3, 3),
    TIMEFMT(1, 2),
    TO_NUMBER(1, 1),
    TO_STR(1, 1),
    UPPER(1, 1),
    YEAR(1, 1);

    private static final int DEFAULT_TERMS = 100;

    /** Changing a text's case, or searching for it, takes about this many times its size. */
    private static final int WORK_COPIES = 4;

    private final int least;
    private final int most;

    Builtin(int least, int most) {
        this.least = least;
        this.most = most;
    }

    /** A call; throws for a wrong number of arguments. */
    Expression of(List<Expression> arguments) {
        if (arguments.size() < least || arguments.size() > most) {
            throw new CommandException("Invalid number of arguments for function '" + label() + "'");
        }
        return row -> {
            Call call = new Call(this, arguments, row);
            Datum result = apply(call);
            row.hold(-call.heldBytes);
            return result;
        };
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The arguments of one call, which are evaluated when they are needed, and held until it returns. */
    private static final class Call {
        private final Builtin function;
        private final List<Expression> arguments;
        private final Expression.Scope row;
        private long heldBytes;

        Call(Builtin function, List<Expression> arguments, Expression.Scope row) {
            this.function = function;
            this.arguments = arguments;
            this.row = row;
        }

        Datum at(int index) {
            Datum value = arguments.get(index).on(row);
            hold(value.memoryBytes());
            return value;
        }

        private void hold(long bytes) {
            heldBytes += bytes;
            row.hold(bytes);
        }

        /** Also holds what is derived from a text. */
        Bytes worked(Bytes text) {
            hold((long) WORK_COPIES * text.length());
            return text;
        }

        /** A missing value counts as empty. */
        Bytes text(int index) {
            Datum value = at(index);
            if (!(value instanceof Datum.Text) && !value.isNull()) {
                throw wrongType(index, "string");
            }
            return value.text();
        }

        Bytes text(int index, String otherwise) {
            return index < arguments.size() ? text(index) : Bytes.of(otherwise);
        }

        int integer(int index) {
            return (int) at(index).number().orElseThrow(() -> wrongType(index, "number"));
        }

        CommandException wrongType(int index, String wanted) {
            return new CommandException("Invalid type for argument " + index + " in function '" + function.label()
                    + "': expected a " + wanted);
        }

        Datum math(DoubleUnaryOperator operation) {
            return new Datum.Real(operation.applyAsDouble(at(0).number().orElse(Double.NaN)));
        }

        Datum recased(UnaryOperator<String> operation) {
            return at(0) instanceof Datum.Text(Bytes bytes)
                    ? Datum.of(operation.apply(worked(bytes).toString()))
                    : Datum.Null.VALUE;
        }

        Datum calendar(ToLongFunction<LocalDateTime> part) {
            double seconds = at(0).number().orElse(-1);
            return Times.of(seconds < 0 ? Double.NaN : seconds)
                    .<Datum>map(time -> new Datum.Real((double) part.applyAsLong(time)))
                    .orElse(Datum.Null.VALUE);
        }

        Datum rounded(UnaryOperator<LocalDateTime> start) {
            return calendar(time -> start.apply(time).toEpochSecond(ZoneOffset.UTC));
        }

        List<Datum> all() {
            return IntStream.range(0, arguments.size()).mapToObj(this::at).toList();
        }
    }

    private Datum apply(Call call) {
        return switch (this) {
            case ABS -> call.math(Math::abs);
            case CEIL -> call.math(StrictMath::ceil);
            case EXP -> call.math(StrictMath::exp);
            case FLOOR -> call.math(StrictMath::floor);
            case LOG -> call.math(StrictMath::log);
            case LOG2 -> call.math(Builtin::log2);
            case SQRT -> call.math(StrictMath::sqrt);
            case CASE -> call.at(call.at(0).isTrue() ? 1 : 2);
            case EXISTS -> Datum.of(!call.at(0).isNull());
            case TO_NUMBER -> new Datum.Real(call.at(0).number().orElseThrow(() -> call.wrongType(0, "number")));
            case TO_STR -> new Datum.Text(call.at(0).text());
            case LOWER -> call.recased(Casing::lower);
            case UPPER -> call.recased(Casing::upper);
            case STRLEN -> new Datum.Real(call.text(0).length());
            case STARTSWITH -> Datum.of(call.text(0).startsWith(call.text(1)));
            case CONTAINS -> new Datum.Real(Texts.occurrences(call.text(0), call.worked(call.text(1))));
            case SUBSTR -> new Datum.Text(Texts.part(call.text(0), call.integer(1), call.integer(2)));
            case SPLIT -> Texts.split(call.text(0), call.text(1, ","), call.text(2, " "));
            case FORMAT -> Texts.format(call.text(0), call.arguments.size() - 1, index -> call.at(index + 1));
            case MATCHED_TERMS ->
                new Datum.Many(call.row.matchedTerms().stream()
                        .limit(call.arguments.isEmpty() ? DEFAULT_TERMS : Math.max(1, call.integer(0)))
                        .toList());
            case GEODISTANCE -> Place.distance(call.all());
            case MINUTE -> call.rounded(time -> time.withSecond(0));
            case HOUR -> call.rounded(time -> time.withSecond(0).withMinute(0));
            case DAY -> call.rounded(time -> time.toLocalDate().atStartOfDay());
            case MONTH ->
                call.rounded(time -> time.toLocalDate().withDayOfMonth(1).atStartOfDay());
            case DAYOFWEEK -> call.calendar(time -> time.getDayOfWeek().getValue() % 7);
            case DAYOFMONTH -> call.calendar(LocalDateTime::getDayOfMonth);
            case DAYOFYEAR -> call.calendar(time -> time.getDayOfYear() - 1L);
            case MONTHOFYEAR -> call.calendar(time -> time.getMonthValue() - 1L);
            case YEAR -> call.calendar(LocalDateTime::getYear);
            case TIMEFMT -> Times.format(call.at(0), call.text(1, "%FT%TZ"));
            case PARSETIME -> TimeParser.parse(call.text(0), call.text(1));
        };
    }

    /** Exact for powers of two. */
    private static double log2(double number) {
        int exponent = Math.getExponent(number);
        return exponent + StrictMath.log(Math.scalb(number, -exponent)) / StrictMath.log(2);
    }
}
