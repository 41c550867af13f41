// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import io.meridian.lua.runtime.LuaString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses statements, with the grammar and error messages of Lua 5.1. */
final class Parser {
    /** The maximum nesting depth: Lua's own limit, which also fits the Java stack. */
    private static final int DEPTH_MAX = 200;

    private final Lexer lexer;
    private final Scope scope;
    private final ExpressionParser expressions;
    private int depth;
    private int loops;

    private Parser(Lexer lexer) {
        this.lexer = lexer;
        this.scope = new Scope(lexer);
        this.expressions = new ExpressionParser(lexer, scope, this);
    }

    /** Parses a whole script. */
    static FunctionTree parse(Lexer lexer) {
        Parser parser = new Parser(lexer);
        FunctionTree main = parser.scope.function();
        main.body = parser.readBlock();
        main.lastLine = lexer.line();
        parser.expect(Token.END_OF_TEXT);
        return main;
    }

    void enter() {
        if (++depth > DEPTH_MAX) {
            throw lexer.error("chunk has too many syntax levels");
        }
    }

    void leave() {
        depth--;
    }

    boolean accept(Token token) {
        if (lexer.token() != token) {
            return false;
        }
        lexer.next();
        return true;
    }

    void expect(Token token) {
        if (!accept(token)) {
            throw lexer.errorNear("'" + token.text + "' expected");
        }
    }

    /** Expects the token that closes a construct opened on the given line. */
    void expect(Token token, Token opening, int line) {
        if (lexer.token() != token && line != lexer.line()) {
            throw lexer.errorNear(
                    "'" + token.text + "' expected (to close '" + opening.text + "' at line " + line + ")");
        }
        expect(token);
    }

    LuaString name() {
        if (lexer.token() != Token.NAME) {
            expect(Token.NAME);
        }
        LuaString name = (LuaString) lexer.value();
        lexer.next();
        return name;
    }

    Statement.Block readBlock() {
        enter();
        int entered = scope.enterBlock();
        List<Statement> statements = readStatements();
        scope.leaveBlock(entered);
        leave();
        return new Statement.Block(statements);
    }

    /** Parses a function body. A {@code break} in it cannot leave a loop around the function. */
    Statement.Block readBody() {
        int outerLoops = loops;
        loops = 0;
        Statement.Block body = readBlock();
        loops = outerLoops;
        return body;
    }

    private List<Statement> readStatements() {
        List<Statement> statements = new ArrayList<>();
        boolean isLast = false;
        while (!isLast && !endsBlock()) {
            Statement statement = readStatement();
            statements.add(statement);
            isLast = statement instanceof Statement.Return || statement instanceof Statement.Break;
            accept(Token.SEMICOLON);
        }
        return statements;
    }

    private boolean endsBlock() {
        return switch (lexer.token()) {
            case ELSE, ELSEIF, END, END_OF_TEXT, UNTIL -> true;
            default -> false;
        };
    }

    private Statement readStatement() {
        int line = lexer.line();
        return switch (lexer.token()) {
            case IF -> readIf(line);
            case WHILE -> {
                lexer.next();
                Expression condition = expressions.read();
                expect(Token.DO);
                yield new Statement.While(condition, readLoop(Token.WHILE, line));
            }
            case DO -> {
                lexer.next();
                Statement.Block block = readBlock();
                expect(Token.END, Token.DO, line);
                yield new Statement.Do(block);
            }
            case FOR -> readFor(line);
            case REPEAT -> readRepeat(line);
            case FUNCTION -> readFunction(line);
            case LOCAL -> {
                lexer.next();
                yield accept(Token.FUNCTION) ? readLocalFunction(line) : readLocal();
            }
            case RETURN -> {
                lexer.next();
                boolean isEmpty = endsBlock() || lexer.token() == Token.SEMICOLON;
                yield new Statement.Return(isEmpty ? List.of() : expressions.readList(), lexer.lastLine());
            }
            case BREAK -> {
                lexer.next();
                if (loops == 0) {
                    throw lexer.errorNear("no loop to break");
                }
                yield new Statement.Break();
            }
            default -> readCallOrAssignment();
        };
    }

    private Statement.Block readLoop(Token opening, int line) {
        loops++;
        Statement.Block block = readBlock();
        loops--;
        expect(Token.END, opening, line);
        return block;
    }

    private Statement readIf(int line) {
        List<Statement.Clause> clauses = new ArrayList<>();
        do {
            lexer.next();
            Expression condition = expressions.read();
            expect(Token.THEN);
            clauses.add(new Statement.Clause(condition, readBlock()));
        } while (lexer.token() == Token.ELSEIF);
        Statement.Block otherwise = accept(Token.ELSE) ? readBlock() : null;
        expect(Token.END, Token.IF, line);
        return new Statement.If(clauses, otherwise);
    }

    private Statement readRepeat(int line) {
        lexer.next();
        enter();
        loops++;
        int entered = scope.enterBlock();
        List<Statement> statements = readStatements();
        expect(Token.UNTIL, Token.REPEAT, line);
        Expression condition = expressions.read();
        scope.leaveBlock(entered);
        loops--;
        leave();
        return new Statement.Repeat(new Statement.Block(statements), condition);
    }

    private Statement readFor(int line) {
        lexer.next();
        LuaString first = name();
        return switch (lexer.token()) {
            case ASSIGN -> readNumericFor(first, line);
            case COMMA, IN -> readForEach(first, line);
            default -> throw lexer.errorNear("'=' or 'in' expected");
        };
    }

    private Statement readNumericFor(LuaString name, int line) {
        lexer.next();
        Expression start = expressions.read();
        expect(Token.COMMA);
        Expression limit = expressions.read();
        Expression step = accept(Token.COMMA) ? expressions.read() : null;
        expect(Token.DO);
        int entered = scope.enterBlock();
        Variable variable = scope.declare(name);
        Statement.Block block = readLoop(Token.FOR, line);
        scope.leaveBlock(entered);
        return new Statement.NumericFor(variable, start, limit, step, block, line);
    }

    private Statement readForEach(LuaString first, int line) {
        List<LuaString> names = new ArrayList<>(List.of(first));
        while (accept(Token.COMMA)) {
            names.add(name());
        }
        expect(Token.IN);
        int iteratorLine = lexer.line();
        List<Expression> iterator = expressions.readList();
        expect(Token.DO);
        int entered = scope.enterBlock();
        List<Variable> variables = names.stream().map(scope::declare).toList();
        Statement.Block block = readLoop(Token.FOR, line);
        scope.leaveBlock(entered);
        return new Statement.ForEach(variables, iterator, block, iteratorLine);
    }

    private Statement readFunction(int line) {
        lexer.next();
        Expression target = scope.find(name(), lexer.lastLine());
        boolean isMethod = false;
        while (!isMethod && (lexer.token() == Token.DOT || lexer.token() == Token.COLON)) {
            isMethod = lexer.token() == Token.COLON;
            lexer.next();
            target = new Expression.Index(target, new Expression.Constant(name()), lexer.lastLine());
        }
        FunctionTree function = expressions.readFunction(isMethod, line);
        return new Statement.Assignment(List.of(target), List.of(new Expression.Function(function)), line);
    }

    private Statement readLocalFunction(int line) {
        Variable variable = scope.declare(name());
        return new Statement.LocalFunction(variable, expressions.readFunction(false, line));
    }

    private Statement readLocal() {
        List<Variable> variables = new ArrayList<>();
        do {
            variables.add(new Variable(name(), scope.function()));
        } while (accept(Token.COMMA));
        List<Expression> values = accept(Token.ASSIGN) ? expressions.readList() : List.of();
        variables.forEach(scope::declare);
        return new Statement.Local(variables, values);
    }

    private Statement readCallOrAssignment() {
        Expression first = expressions.readSuffixed();
        if (first instanceof Expression.Call || first instanceof Expression.MethodCall) {
            return new Statement.Call(first);
        }
        List<Expression> targets = new ArrayList<>();
        targets.add(requireTarget(first));
        while (accept(Token.COMMA)) {
            if (targets.size() >= DEPTH_MAX - depth) {
                throw lexer.error(scope.function().title() + " has more than " + (DEPTH_MAX - depth)
                        + " variables in assignment");
            }
            targets.add(requireTarget(expressions.readSuffixed()));
        }
        expect(Token.ASSIGN);
        List<Expression> values = expressions.readList();
        return new Statement.Assignment(targets, values, lexer.lastLine());
    }

    private Expression requireTarget(@Nullable Expression read) {
        if (read instanceof Expression.Local || read instanceof Expression.Global || read instanceof Expression.Index) {
            return read;
        }
        throw lexer.errorNear("syntax error");
    }
}
