// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.compiler;

import java.util.HashMap;
import java.util.Map;

/** The kinds of token in Lua source code. */
enum Token {
    AND("and"),
    BREAK("break"),
    DO("do"),
    ELSE("else"),
    ELSEIF("elseif"),
    END("end"),
    FALSE("false"),
    FOR("for"),
    FUNCTION("function"),
    IF("if"),
    IN("in"),
    LOCAL("local"),
    NIL("nil"),
    NOT("not"),
    OR("or"),
    REPEAT("repeat"),
    RETURN("return"),
    THEN("then"),
    TRUE("true"),
    UNTIL("until"),
    WHILE("while"),
    PLUS("+"),
    MINUS("-"),
    STAR("*"),
    SLASH("/"),
    PERCENT("%"),
    CARET("^"),
    HASH("#"),
    EQUAL("=="),
    UNEQUAL("~="),
    LESS_EQUAL("<="),
    GREATER_EQUAL(">="),
    LESS("<"),
    GREATER(">"),
    ASSIGN("="),
    OPEN("("),
    CLOSE(")"),
    OPEN_BRACE("{"),
    CLOSE_BRACE("}"),
    OPEN_BRACKET("["),
    CLOSE_BRACKET("]"),
    SEMICOLON(";"),
    COLON(":"),
    COMMA(","),
    DOT("."),
    CONCAT(".."),
    DOTS("..."),
    NAME("<name>"),
    STRING("<string>"),
    NUMBER("<number>"),
    END_OF_TEXT("<eof>"),
    /** A byte that starts no valid token; the parser rejects it anywhere. */
    OTHER("");

    private static final Map<String, Token> KEYWORDS = new HashMap<>();

    static {
        for (Token token : values()) {
            if (!token.text.isEmpty() && Character.isLetter(token.text.charAt(0))) {
                KEYWORDS.put(token.text, token);
            }
        }
    }

    final String text;

    Token(String text) {
        this.text = text;
    }

    /** The keyword with this spelling, or {@link #NAME}. */
    static Token keywordOrName(String word) {
        return KEYWORDS.getOrDefault(word, NAME);
    }

    /** The offset of this arithmetic operator's opcode from {@code Op.ADD}, and from {@code Op.ADD_NUMBER}. */
    int arithmeticOffset() {
        return switch (this) {
            case PLUS -> 0;
            case MINUS -> 1;
            case STAR -> 2;
            case SLASH -> 3;
            case PERCENT -> 4;
            case CARET -> 5;
            default -> throw new IllegalArgumentException(text);
        };
    }
}
