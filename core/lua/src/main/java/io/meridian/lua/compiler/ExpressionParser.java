// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.Arithmetic;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.Op;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses expressions. */
final class ExpressionParser {
    private static final int UNARY_PRECEDENCE = 8;
    private static final LuaString SELF = LuaString.of("self");

    private final Lexer lexer;
    private final Scope scope;
    private final Parser parser;

    ExpressionParser(Lexer lexer, Scope scope, Parser parser) {
        this.lexer = lexer;
        this.scope = scope;
        this.parser = parser;
    }

    Expression read() {
        return read(0);
    }

    List<Expression> readList() {
        List<Expression> list = new ArrayList<>();
        list.add(read());
        while (parser.accept(Token.COMMA)) {
            list.add(read());
        }
        return list;
    }

    /** Parses operators while their precedence is higher than the given one. */
    private Expression read(int precedence) {
        parser.enter();
        Expression left = readOperand();
        while (true) {
            Token operator = lexer.token();
            int binding = leftPrecedence(operator);
            if (binding <= precedence) {
                break;
            }
            lexer.next();
            Expression right = read(rightPrecedence(operator));
            left = join(operator, left, right, lexer.lastLine());
        }
        parser.leave();
        return left;
    }

    private static int leftPrecedence(Token operator) {
        return switch (operator) {
            case OR -> 1;
            case AND -> 2;
            case LESS, GREATER, LESS_EQUAL, GREATER_EQUAL, EQUAL, UNEQUAL -> 3;
            case CONCAT -> 5;
            case PLUS, MINUS -> 6;
            case STAR, SLASH, PERCENT -> 7;
            case CARET -> 10;
            default -> 0;
        };
    }

    private static int rightPrecedence(Token operator) {
        return operator == Token.CONCAT || operator == Token.CARET
                ? leftPrecedence(operator) - 1
                : leftPrecedence(operator);
    }

    private static Expression join(Token operator, Expression left, Expression right, int line) {
        return switch (operator) {
            case AND, OR -> joinLogic(operator == Token.AND, left, right);
            case CONCAT -> {
                List<Expression> parts = new ArrayList<>();
                parts.add(left);
                if (right instanceof Expression.Concat rest) {
                    parts.addAll(rest.parts());
                } else {
                    parts.add(right);
                }
                yield new Expression.Concat(parts, line);
            }
            case PLUS, MINUS, STAR, SLASH, PERCENT, CARET -> {
                Double folded = fold(operator, left, right);
                yield folded == null
                        ? new Expression.Arithmetic(operator, left, right, line)
                        : new Expression.Constant(folded);
            }
            default -> new Expression.Comparison(operator, left, right, line);
        };
    }

    /**
     * Joins two operands of {@code and} or {@code or}. A long chain becomes one flat list, so that later passes do not
     * recurse as deep as the source is long.
     */
    private static Expression joinLogic(boolean isAnd, Expression left, Expression right) {
        if (left instanceof Expression.Constant(Object value) && Lua.isTrue(value) == isAnd) {
            return new Expression.Parenthesized(right);
        }
        if (left instanceof Expression.Logic logic && logic.isAnd() == isAnd) {
            logic.parts().add(right);
            return logic;
        }
        List<Expression> parts = new ArrayList<>();
        parts.add(left);
        parts.add(right);
        return new Expression.Logic(isAnd, parts);
    }

    private static @Nullable Double fold(Token operator, Expression left, Expression right) {
        if (left instanceof Expression.Constant(Double leftValue)
                && right instanceof Expression.Constant(Double rightValue)) {
            double result = Arithmetic.compute(Op.ADD + operator.arithmeticOffset(), leftValue, rightValue);
            return Double.isNaN(result) || Double.isInfinite(result) ? null : (Double) result;
        }
        return null;
    }

    private Expression readOperand() {
        return switch (lexer.token()) {
            case NOT -> {
                lexer.next();
                yield new Expression.Not(read(UNARY_PRECEDENCE));
            }
            case MINUS -> {
                lexer.next();
                Expression operand = read(UNARY_PRECEDENCE);
                yield operand instanceof Expression.Constant(Double number)
                        ? new Expression.Constant(-number)
                        : new Expression.Minus(operand, lexer.lastLine());
            }
            case HASH -> {
                lexer.next();
                yield new Expression.Length(read(UNARY_PRECEDENCE), lexer.lastLine());
            }
            case NUMBER, STRING -> constant(lexer.value());
            case NIL -> constant(null);
            case TRUE -> constant(true);
            case FALSE -> constant(false);
            case DOTS -> {
                FunctionTree function = scope.function();
                if (!function.isVararg) {
                    throw lexer.errorNear("cannot use '...' outside a vararg function");
                }
                function.usesVarargs = true;
                lexer.next();
                yield new Expression.Varargs(lexer.lastLine());
            }
            case OPEN_BRACE -> readTable();
            case FUNCTION -> {
                int line = lexer.line();
                lexer.next();
                yield new Expression.Function(readFunction(false, line));
            }
            default -> readSuffixed();
        };
    }

    private Expression constant(@Nullable Object value) {
        lexer.next();
        return new Expression.Constant(value);
    }

    /** Parses a name or a parenthesized expression, followed by any index and call suffixes. */
    Expression readSuffixed() {
        Expression read = readPrimary();
        while (true) {
            switch (lexer.token()) {
                case DOT -> {
                    lexer.next();
                    LuaString name = parser.name();
                    read = new Expression.Index(read, new Expression.Constant(name), lexer.lastLine());
                }
                case OPEN_BRACKET -> read = new Expression.Index(read, readKey(), lexer.lastLine());
                case COLON -> {
                    lexer.next();
                    LuaString name = parser.name();
                    int line = lexer.line();
                    read = new Expression.MethodCall(read, name, readArguments(), line);
                }
                case OPEN, STRING, OPEN_BRACE -> {
                    int line = lexer.line();
                    read = new Expression.Call(read, readArguments(), line);
                }
                default -> {
                    return read;
                }
            }
        }
    }

    private Expression readPrimary() {
        if (lexer.token() == Token.NAME) {
            return scope.find(parser.name(), lexer.lastLine());
        }
        if (lexer.token() != Token.OPEN) {
            throw lexer.errorNear("unexpected symbol");
        }
        int line = lexer.line();
        lexer.next();
        Expression inner = read();
        parser.expect(Token.CLOSE, Token.OPEN, line);
        return new Expression.Parenthesized(inner);
    }

    private Expression readKey() {
        lexer.next();
        Expression key = read();
        parser.expect(Token.CLOSE_BRACKET);
        return key;
    }

    private List<Expression> readArguments() {
        return switch (lexer.token()) {
            case STRING -> List.of(constant(lexer.value()));
            case OPEN_BRACE -> List.of(readTable());
            case OPEN -> {
                int line = lexer.line();
                if (line != lexer.lastLine()) {
                    throw lexer.errorNear("ambiguous syntax (function call x new statement)");
                }
                lexer.next();
                List<Expression> arguments = lexer.token() == Token.CLOSE ? List.of() : readList();
                parser.expect(Token.CLOSE, Token.OPEN, line);
                yield arguments;
            }
            default -> throw lexer.errorNear("function arguments expected");
        };
    }

    private Expression readTable() {
        int line = lexer.line();
        parser.expect(Token.OPEN_BRACE);
        List<Expression.Field> fields = new ArrayList<>();
        while (lexer.token() != Token.CLOSE_BRACE) {
            fields.add(readField());
            if (!parser.accept(Token.COMMA) && !parser.accept(Token.SEMICOLON)) {
                break;
            }
        }
        parser.expect(Token.CLOSE_BRACE, Token.OPEN_BRACE, line);
        return new Expression.Table(fields, lexer.lastLine());
    }

    private Expression.Field readField() {
        Expression key = null;
        if (lexer.token() == Token.NAME && lexer.isBeforeAssign()) {
            key = new Expression.Constant(parser.name());
        } else if (lexer.token() == Token.OPEN_BRACKET) {
            key = readKey();
        }
        if (key != null) {
            parser.expect(Token.ASSIGN);
        }
        return new Expression.Field(key, read());
    }

    /** Parses a function's parameters and body, which follow the keyword {@code function} and the name. */
    FunctionTree readFunction(boolean isMethod, int line) {
        FunctionTree function = scope.enterFunction(line);
        parser.expect(Token.OPEN);
        if (isMethod) {
            function.parameters.add(scope.declare(SELF));
        }
        readParameters(function);
        parser.expect(Token.CLOSE);
        function.body = parser.readBody();
        function.lastLine = lexer.line();
        parser.expect(Token.END, Token.FUNCTION, line);
        scope.leaveFunction();
        return function;
    }

    private void readParameters(FunctionTree function) {
        if (lexer.token() == Token.CLOSE) {
            return;
        }
        do {
            if (lexer.token() == Token.NAME) {
                function.parameters.add(scope.declare(parser.name()));
            } else if (parser.accept(Token.DOTS)) {
                function.isVararg = true;
                function.argVariable = scope.declare(Scope.ARG);
            } else {
                throw lexer.errorNear("<name> or '...' expected");
            }
        } while (!function.isVararg && parser.accept(Token.COMMA));
    }
}
