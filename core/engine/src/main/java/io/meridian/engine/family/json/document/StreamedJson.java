// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import static io.meridian.engine.family.json.document.RdbJson.check;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.rdb.RdbReader;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;

/**
 * Builds a document from either form of {@link RdbJson} without holding its text, which can be several times larger.
 * In a long text it follows the brackets itself, and leaves each scalar to {@link JsonParser}. Throws
 * CorruptBytesException for anything that JSON.SET would reject.
 */
final class StreamedJson {
    private static final int END = -1;

    /** Before it is part of the document, a scalar exists as text, in the parser, and in the builder. */
    private static final int SCALAR_COPIES = 3;

    /** How much input is read between two reports of the document's size. */
    private static final int REPORT_BYTES = 64 << 10;

    private final RdbReader in;
    private final SipHash hash;
    private final JsonBuilder builder;
    private final Deque<JsonBuilder.Container> open = new ArrayDeque<>();
    private final ByteWriter scalar = new ByteWriter(64);
    private Iterator<Bytes> parts = Collections.emptyIterator();
    private Bytes part = Bytes.EMPTY;
    private int at;
    private long unreportedBytes;

    StreamedJson(RdbReader in, SipHash hash) {
        this.in = in;
        this.hash = hash;
        this.builder = new JsonBuilder(hash);
    }

    /** @param form the number that precedes the root value */
    Json read(long form) {
        readTree(form);
        return builder.finish();
    }

    private void readTree(long form) {
        if (form == RdbJson.STRING) {
            parts = in.stringInParts();
            if (peek() != END && !parts.hasNext() && part.length() <= REPORT_BYTES) {
                parseInto(builder, part);
                at = part.length();
            } else {
                readValue();
                check(peekPastSpaces() == END);
            }
            return;
        }
        check(form == RdbJson.NUMBER);
        long kind = in.number();
        if (kind == RdbJson.UNESCAPED) {
            PackedJson.write(builder.out(), readUnescaped());
            return;
        }
        check((kind == RdbJson.ARRAY || kind == RdbJson.OBJECT) && in.number() == RdbJson.NUMBER);
        JsonBuilder.Container container = begin(kind == RdbJson.OBJECT);
        for (int left = in.count(); left > 0; left--) {
            if (kind == RdbJson.OBJECT) {
                builder.name(readUnescaped());
            }
            readTree(in.number());
            builder.endChild(container);
            countInput(PackedJson.HEAD_BYTES);
        }
        builder.end(open.pop());
    }

    private Bytes readUnescaped() {
        check(in.number() == RdbJson.STRING);
        Bytes string = in.string();
        check(Utf8.isValid(string));
        in.copies(string.length());
        return string;
    }

    private JsonBuilder.Container begin(boolean isObject) {
        check(open.size() < Json.DEPTH_MAX);
        open.push(isObject ? builder.beginObject() : builder.beginArray());
        return open.element();
    }

    private void readValue() {
        boolean isObject = skip('{');
        if (!isObject && !skip('[')) {
            readScalarInto(builder);
            return;
        }
        JsonBuilder.Container container = begin(isObject);
        while (!skip(isObject ? '}' : ']')) {
            check(container.count() == 0 || skip(','));
            if (isObject) {
                check(peekPastSpaces() == '"');
                JsonBuilder name = new JsonBuilder(hash);
                readScalarInto(name);
                builder.name(name.finish().scalar().text());
                check(skip(':'));
            }
            readValue();
            builder.endChild(container);
        }
        builder.end(open.pop());
    }

    private void readScalarInto(JsonBuilder target) {
        if (peekPastSpaces() == '"') {
            copyByte();
            while (peek() != '"') {
                if (peek() == '\\') {
                    copyByte();
                }
                copyByte();
            }
            copyByte();
        } else {
            while (peek() != END && peek() != ',' && peek() != ']' && peek() != '}') {
                copyByte();
            }
        }
        parseInto(target, scalar.toBytes());
        scalar.clear();
    }

    private void parseInto(JsonBuilder target, Bytes text) {
        check(Utf8.isValid(text));
        try {
            JsonParser.parseInto(text, target, open.size());
        } catch (CommandException _) {
            throw new CorruptBytesException("a JSON document with invalid text");
        }
    }

    private void copyByte() {
        check(peek() != END);
        scalar.u8(part.at(at++));
    }

    /** Consumes a punctuation mark if it is next. */
    private boolean skip(char mark) {
        boolean isNext = peekPastSpaces() == mark;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private int peekPastSpaces() {
        int next = peek();
        while (next == ' ' || next == '\t' || next == '\n' || next == '\r') {
            at++;
            next = peek();
        }
        return next;
    }

    private int peek() {
        while (at == part.length() && parts.hasNext()) {
            part = parts.next();
            at = 0;
            countInput(part.length());
        }
        return at == part.length() ? END : part.at(at) & 0xFF;
    }

    private void countInput(long bytes) {
        unreportedBytes += bytes;
        if (unreportedBytes >= REPORT_BYTES) {
            unreportedBytes = 0;
            in.hasGrownTo(builder.memoryBytes()
                    + open.stream()
                            .mapToLong(JsonBuilder.Container::memoryBytes)
                            .sum()
                    + scalar.length());
            in.copies((long) SCALAR_COPIES * scalar.length());
        }
    }
}
