// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search.expression;

import io.meridian.engine.CommandException;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntPredicate;

/** The binary operators. One whose symbol starts with another's comes first. */
enum Operator {
    OR("||", 1),
    AND("&&", 2),
    EQUAL("==", 3),
    UNEQUAL("!=", 3),
    AT_MOST("<=", 3),
    AT_LEAST(">=", 3),
    LESS("<", 3),
    GREATER(">", 3),
    PLUS("+", 4),
    MINUS("-", 4),
    TIMES("*", 5),
    DIVIDED("/", 5),
    MODULO("%", 5),
    POWER("^", 6);

    final String symbol;
    final int precedence;

    Operator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    Expression of(Expression left, Expression right) {
        return switch (this) {
            case OR -> row -> Datum.of(left.on(row).isTrue() || right.on(row).isTrue());
            case AND -> row -> Datum.of(left.on(row).isTrue() && right.on(row).isTrue());
            case EQUAL -> binary(left, right, (one, two) -> Datum.of(areEqual(one, two)));
            case UNEQUAL -> binary(left, right, (one, two) -> Datum.of(!areEqual(one, two)));
            case AT_MOST -> comparison(left, right, order -> order <= 0);
            case AT_LEAST -> comparison(left, right, order -> order >= 0);
            case LESS -> comparison(left, right, order -> order < 0);
            case GREATER -> comparison(left, right, order -> order > 0);
            case PLUS -> arithmetic(left, right, Double::sum);
            case MINUS -> arithmetic(left, right, (one, two) -> one - two);
            case TIMES -> arithmetic(left, right, (one, two) -> one * two);
            case DIVIDED -> arithmetic(left, right, (one, two) -> two == 0 ? Double.NaN : one / two);
            case MODULO -> arithmetic(left, right, (one, two) -> one % two);
            case POWER -> arithmetic(left, right, Operator::power);
        };
    }

    /** The left value is held while the right one is evaluated. */
    private static Expression binary(Expression left, Expression right, BinaryOperator<Datum> operation) {
        return row -> {
            Datum one = left.on(row);
            long bytes = one.memoryBytes();
            row.hold(bytes);
            Datum two = right.on(row);
            row.hold(-bytes);
            return operation.apply(one, two);
        };
    }

    /** As in C, which differs from Java for the bases 1 and -1. */
    private static double power(double base, double exponent) {
        return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : StrictMath.pow(base, exponent);
    }

    private static boolean areEqual(Datum one, Datum two) {
        return (one instanceof Datum.Real || two instanceof Datum.Real)
                ? one.number().orElse(Double.NaN) == two.number().orElse(Double.NaN)
                : one.compareTo(two) == 0;
    }

    private Expression comparison(Expression left, Expression right, IntPredicate test) {
        return binary(left, right, (one, two) -> {
            if (one.isNull() || two.isNull()) {
                return Datum.of(false);
            }
            if (!(one instanceof Datum.Real) && !(two instanceof Datum.Real)) {
                return Datum.of(test.test(one.compareTo(two)));
            }
            double first = numberOf(one);
            double second = numberOf(two);
            return Datum.of(!Double.isNaN(first)
                    && !Double.isNaN(second)
                    && test.test(Double.compare(first + 0.0, second + 0.0)));
        });
    }

    private Expression arithmetic(Expression left, Expression right, DoubleBinaryOperator operation) {
        return binary(left, right, (one, two) -> {
            return one.isNull() || two.isNull()
                    ? Datum.Null.VALUE
                    : new Datum.Real(operation.applyAsDouble(numberOf(one), numberOf(two)));
        });
    }

    private double numberOf(Datum operand) {
        return operand.number()
                .orElseThrow(() -> new CommandException("Error converting an operand of " + symbol + " to a number"));
    }
}
