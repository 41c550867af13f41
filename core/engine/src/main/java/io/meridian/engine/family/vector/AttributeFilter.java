// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.collection.Substring;
import io.meridian.engine.family.json.document.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A FILTER expression of VSIM, in postfix order. An element does not match if it has no attributes, or if the
 * expression names a field that is missing or holds an object.
 */
record AttributeFilter(List<Step> steps) {
    /** Parsing JSON takes about 20 ns for this many bytes. */
    private static final int PARSED_BYTES_PER_WORK_UNIT = 4;

    sealed interface Step {}

    /** A top-level field of the attributes. */
    record Field(Bytes name) implements Step {}

    sealed interface Operand extends Step {}

    /** Booleans are 1 and 0. */
    record Numeric(double value) implements Operand {}

    record Text(Bytes value) implements Operand {}

    record Tuple(List<Operand> items) implements Operand {}

    record Null() implements Operand {}

    enum Operator implements Step {
        OR(0),
        AND(1),
        EQUAL(2),
        UNEQUAL(2),
        LESS(2),
        AT_MOST(2),
        GREATER(2),
        AT_LEAST(2),
        IN(2),
        PLUS(3),
        MINUS(3),
        TIMES(4),
        DIVIDED(4),
        MODULO(4),
        POWER(5),
        NOT(6);

        final int precedence;

        Operator(int precedence) {
            this.precedence = precedence;
        }
    }

    /** @param work receives the work units before they are spent */
    boolean matches(Bytes attributes, LongConsumer work) {
        if (attributes.isEmpty()) {
            return false;
        }
        work.accept(steps.size());
        Deque<Operand> stack = new ArrayDeque<>();
        for (Step step : steps) {
            switch (step) {
                case Operand constant -> stack.push(constant);
                case Field(Bytes name) -> {
                    work.accept(attributes.length() / PARSED_BYTES_PER_WORK_UNIT);
                    Optional<Json> value = Attributes.field(attributes, name);
                    if (value.isEmpty() || value.get().kind() == Json.Kind.OBJECT) {
                        return false;
                    }
                    stack.push(operandOf(value.get()));
                }
                case Operator operator -> {
                    Operand right = stack.pop();
                    Operand left = operator == Operator.NOT ? right : stack.pop();
                    stack.push(new Numeric(apply(operator, left, right, work)));
                }
            }
        }
        return isTrue(stack.pop());
    }

    private static Operand operandOf(Json value) {
        if (value.kind() != Json.Kind.ARRAY) {
            return itemOf(value);
        }
        List<Operand> items = new ArrayList<>();
        value.forEach(0, (_, item) -> items.add(itemOf(item)));
        return new Tuple(items);
    }

    /** No operator looks into a container inside an array. */
    private static Operand itemOf(Json value) {
        return switch (value.kind()) {
            case NULL -> new Null();
            case BOOLEAN -> new Numeric(value.scalar().booleanValue() ? 1 : 0);
            case INTEGER, NUMBER -> new Numeric(value.scalar().number());
            case STRING -> new Text(value.scalar().text());
            case ARRAY, OBJECT -> new Tuple(List.of());
        };
    }

    private static double apply(Operator operator, Operand left, Operand right, LongConsumer work) {
        work.accept(workUnits(left) + workUnits(right));
        return switch (operator) {
            case OR -> truth(isTrue(left) || isTrue(right));
            case AND -> truth(isTrue(left) && isTrue(right));
            case NOT -> truth(!isTrue(right));
            case EQUAL -> truth(areEqual(left, right));
            case UNEQUAL -> truth(!areEqual(left, right));
            case IN -> truth(isIn(left, right, work));
            case LESS -> truth(numberOf(left) < numberOf(right));
            case AT_MOST -> truth(numberOf(left) <= numberOf(right));
            case GREATER -> truth(numberOf(left) > numberOf(right));
            case AT_LEAST -> truth(numberOf(left) >= numberOf(right));
            case PLUS -> numberOf(left) + numberOf(right);
            case MINUS -> numberOf(left) - numberOf(right);
            case TIMES -> numberOf(left) * numberOf(right);
            case DIVIDED -> numberOf(left) / numberOf(right);
            case MODULO -> numberOf(left) % numberOf(right);
            // C's pow gives 1 for a base of 1, whatever the exponent.
            case POWER -> numberOf(left) == 1 ? 1 : StrictMath.pow(numberOf(left), numberOf(right));
        };
    }

    private static long workUnits(Operand operand) {
        return operand instanceof Text(Bytes text) ? 1 + text.length() / PARSED_BYTES_PER_WORK_UNIT : 1;
    }

    private static boolean isIn(Operand item, Operand container, LongConsumer work) {
        if (container instanceof Tuple(List<Operand> items)) {
            for (Operand other : items) {
                work.accept(workUnits(item) + workUnits(other));
                if (areEqual(item, other)) {
                    return true;
                }
            }
        }
        return item instanceof Text(Bytes part)
                && container instanceof Text(Bytes whole)
                && new Substring(part, false).isIn(whole);
    }

    private static boolean areEqual(Operand left, Operand right) {
        if (left instanceof Null || right instanceof Null || (left instanceof Text && right instanceof Text)) {
            return left.equals(right);
        }
        return numberOf(left) == numberOf(right);
    }

    private static double truth(boolean isTrue) {
        return isTrue ? 1 : 0;
    }

    private static boolean isTrue(Operand operand) {
        return switch (operand) {
            case Numeric(double value) -> value != 0;
            case Text(Bytes value) -> !value.isEmpty();
            case Tuple _ -> true;
            case Null _ -> false;
        };
    }

    private static double numberOf(Operand operand) {
        return switch (operand) {
            case Numeric(double value) -> value;
            case Text(Bytes value) -> Numbers.asSaturatedDouble(value).orElse(0);
            case Tuple _, Null _ -> 0;
        };
    }
}
