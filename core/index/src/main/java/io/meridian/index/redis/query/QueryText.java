// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.index.redis.document.Words;
import io.meridian.index.search.QueryBudget;

/** A position in the text of a query, and the tokens that can be read there. */
final class QueryText {
    /** The punctuation that has a meaning between words. All other only separates them. */
    private static final String SYNTAX = "()[]{}|-~@%*\"$:;";

    private static final int QUOTED_BYTES = 20;

    /** The objects for one word or operand. Its text is copied, decoded and converted to lower case besides. */
    private static final int TOKEN_BYTES = 96;

    private static final int TOKEN_COPIES = 3;

    private final Bytes text;
    private final QueryOptions options;
    private final QueryBudget budget;
    private int at;

    QueryText(Bytes text, QueryOptions options, QueryBudget budget) {
        this.budget = budget;
        this.text = text;
        this.options = options;
    }

    int position() {
        return at;
    }

    void moveTo(int position) {
        at = position;
    }

    /** The byte at the position, or -1 at the end. */
    int current() {
        return byteAt(at);
    }

    int byteAt(int index) {
        return index < text.length() ? text.at(index) & 0xff : -1;
    }

    /** Skips white space, and returns the next byte. */
    int peek() {
        while (current() >= 0 && current() <= ' ') {
            at++;
        }
        return current();
    }

    /** Skips everything that only separates words, and returns the next byte. */
    int peekToken() {
        while (current() >= 0 && !isAtWord() && SYNTAX.indexOf(current()) < 0 && !isAt("=>") && !isAtQuote()) {
            at++;
        }
        return current();
    }

    boolean isAt(String symbols) {
        for (int i = 0; i < symbols.length(); i++) {
            if (byteAt(at + i) != symbols.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    boolean isAtWord() {
        return Words.isLetter(current()) || (current() == '\\' && at + 1 < text.length());
    }

    /** From dialect 2 on, single quotes also enclose a phrase, but an apostrophe in or after a word does not. */
    boolean isAtQuote() {
        return current() == '"'
                || (current() == '\''
                        && options.dialect() > 1
                        && (at == 0 || !Words.isLetter(byteAt(at - 1)))
                        && closingQuote() >= 0);
    }

    /** Consumes symbols that follow immediately. */
    boolean takeHere(String symbols) {
        boolean isNext = isAt(symbols);
        at += isNext ? symbols.length() : 0;
        return isNext;
    }

    /** Consumes symbols after any white space. */
    boolean take(String symbols) {
        var _ = peek();
        return takeHere(symbols);
    }

    void expect(String symbols) {
        if (!take(symbols)) {
            throw error("Syntax error");
        }
    }

    /** Consumes an upper-case keyword, in any case. */
    boolean takeKeyword(String keyword) {
        var _ = peek();
        int end = Words.endOf(text, at);
        boolean isNext = text.slice(at, end).isWord(keyword);
        at = isNext ? end : at;
        return isNext;
    }

    /** Consumes a word, and returns it without its escapes. */
    Bytes word() {
        if (!isAtWord()) {
            throw error("Syntax error");
        }
        int start = at;
        at = Words.endOf(text, at);
        return Words.unescaped(charged(text.slice(start, at)));
    }

    /** Consumes a word or a parameter. */
    Bytes wordOrParameter() {
        return takeHere("$") ? parameter(word()) : word();
    }

    /** Consumes the name of a field, which may also have dots and dollar signs. */
    Bytes name() {
        int start = at;
        while (isAtWord() || current() == '.' || current() == '$') {
            at = Math.max(at + 1, Words.endOf(text, at));
        }
        if (at == start) {
            throw error("Syntax error");
        }
        return Words.unescaped(charged(text.slice(start, at)));
    }

    /** Consumes what lies between the quote at the position and the next one, and returns it with its escapes. */
    Bytes quoted() {
        int end = closingQuote();
        if (end < 0) {
            throw error("Syntax error");
        }
        Bytes content = charged(text.slice(at + 1, end));
        at = end + 1;
        return content;
    }

    private int closingQuote() {
        int end = at + 1;
        while (end < text.length() && byteAt(end) != current()) {
            end += byteAt(end) == '\\' ? 2 : 1;
        }
        return end < text.length() ? end : -1;
    }

    /** Consumes everything before one of some symbols, and returns it with its escapes and without trailing space. */
    Bytes until(String symbols) {
        int start = at;
        int end = at;
        while (current() >= 0 && symbols.indexOf(current()) < 0) {
            boolean isSpace = current() <= ' ';
            at = Math.min(text.length(), at + (current() == '\\' ? 2 : 1));
            end = isSpace ? end : at;
        }
        return charged(text.slice(start, end));
    }

    /** Consumes an operand of a range or an attribute: a literal, or a parameter that may have a sign. */
    Bytes operand() {
        var _ = peek();
        boolean isNegated = takeHere("-$");
        if (isNegated || takeHere("+$") || takeHere("$")) {
            Bytes value = parameter(word());
            return isNegated ? Bytes.of(Numbers.format(-Ranges.numberOf(value))) : value;
        }
        Bytes literal = until(" \t\r\n,;|()[]{}=");
        if (literal.isEmpty()) {
            throw error("Syntax error");
        }
        return Words.unescaped(literal);
    }

    /** The value of a parameter. Each use is charged, because a short query can repeat a long value. */
    Bytes parameter(Bytes name) {
        return charged(options.parameter(name));
    }

    private Bytes charged(Bytes token) {
        budget.charge(TOKEN_BYTES + (long) TOKEN_COPIES * token.length());
        return token;
    }

    /** An error at the position. */
    CommandException error(String problem) {
        return SearchArgs.error(
                problem + " at offset " + at + " near ",
                text.slice(at, Math.min(text.length(), at + QUOTED_BYTES)),
                "");
    }
}
