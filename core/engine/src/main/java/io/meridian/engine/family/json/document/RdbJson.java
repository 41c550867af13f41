// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import java.util.function.LongSupplier;

/**
 * The RDB encoding of documents, as RedisJSON writes it from version 2.0 up to the one in Redis 8.0 (redisjson.rs,
 * rdb.c).
 *
 * <pre>
 * document = module:number value 0                 0: end of the document
 * value    = 5 text:string                         5: a string follows
 *          | 2 0 5 content:string                  2: a number follows. A string, without escapes
 *          | 2 1 2 count:number value*             an array
 *          | 2 2 2 count:number (5 name value)*    an object
 * </pre>
 *
 * <p>RedisJSON has only the text. The other forms are for backups of large documents, whose text may not fit into an
 * array, and need feature level 4.
 */
public final class RdbJson {
    /**
     * The module ID: ReJSON-RL in 6-bit characters, and the encoding version, 3, in the last ten bits
     * (moduleTypeEncodeId in module.c).
     */
    public static final long MODULE = 0x45E2_5238_DF91_2C03L;

    static final int STRING = 5;
    static final int NUMBER = 2;
    private static final int END = 0;

    static final int UNESCAPED = 0;
    static final int ARRAY = 1;
    static final int OBJECT = 2;

    private RdbJson() {}

    /** Writes the type {@link RdbType#MODULE} and a document. */
    public static void write(RdbWriter out, JsonValue document) {
        out.type(RdbType.MODULE);
        out.number(MODULE);
        out.number(STRING);
        out.string(JsonText.of(document.root()));
        out.number(END);
    }

    /**
     * Like {@link #write}, for a document of any size. It serializes it twice, because the length comes first.
     *
     * @param textBytesMax a document with a longer text is written as a tree, which only Meridian reads
     */
    public static void writeUnbounded(RdbWriter out, JsonValue document, long textBytesMax) {
        long[] length = {0};
        JsonText.inChunks(document.root(), chunk -> length[0] += chunk.length());
        out.type(RdbType.MODULE);
        out.number(MODULE);
        if (length[0] > textBytesMax) {
            writeTree(out, document.root());
        } else {
            out.number(STRING);
            out.number(length[0]);
            JsonText.inChunks(document.root(), out::raw);
        }
        out.number(END);
    }

    private static void writeTree(RdbWriter out, Json value) {
        if (value.kind() == Json.Kind.STRING) {
            writeNumber(out, UNESCAPED);
            writeString(out, value.scalar().text());
        } else if (value instanceof LargeJson) {
            writeNumber(out, value.kind() == Json.Kind.ARRAY ? ARRAY : OBJECT);
            writeNumber(out, value.size());
            value.forEachChild((name, child) -> {
                if (name != null) {
                    writeString(out, name);
                }
                writeTree(out, child);
                return true;
            });
        } else {
            writeString(out, JsonText.of(value));
        }
    }

    private static void writeNumber(RdbWriter out, long number) {
        out.number(NUMBER);
        out.number(number);
    }

    private static void writeString(RdbWriter out, Bytes string) {
        out.number(STRING);
        out.string(string);
    }

    /**
     * Reads a document that follows its module's id. Throws CorruptBytesException for another module's value, and for
     * text that JSON.SET would reject.
     *
     * @param seed see {@link JsonValue#JsonValue}
     */
    public static JsonValue read(RdbReader in, long module, long seed, boolean allowsTree) {
        check(module == MODULE);
        long form = in.number();
        SipHash hash = SipHash.seeded(seed);
        if (in.isLoad()) {
            Json root = new StreamedJson(in, hash).read(form);
            check(in.number() == END);
            return new JsonValue(seed, root);
        }
        if (form == NUMBER && allowsTree) {
            Tree tree = new Tree(in, hash);
            tree.read(form, 0);
            check(in.number() == END);
            return new JsonValue(seed, tree.builder.finish());
        }
        check(form == STRING);
        Bytes text = in.string();
        check(in.number() == END && Utf8.isValid(text));
        return new JsonValue(seed, parse(in, text, hash).value());
    }

    private static JsonParser.Parsed parse(RdbReader in, Bytes text, SipHash hash) {
        countValues(in, text);
        try {
            return JsonParser.parse(text, hash);
        } catch (CommandException _) {
            throw new CorruptBytesException("a JSON document with invalid text");
        }
    }

    /** Builds a document from what {@link #writeTree} wrote. */
    private static final class Tree {
        private final RdbReader in;
        private final SipHash hash;
        private final JsonBuilder builder;
        private long bytes;

        Tree(RdbReader in, SipHash hash) {
            this.in = in;
            this.hash = hash;
            this.builder = new JsonBuilder(hash);
        }

        /** @param depth the number of containers around the value */
        void read(long form, int depth) {
            in.grows(() -> bytes);
            if (form == STRING) {
                JsonParser.Parsed parsed = parse(in, string(form), hash);
                check(depth + parsed.depth() <= Json.DEPTH_MAX);
                builder.add(parsed.value());
                return;
            }
            check(form == NUMBER);
            long kind = in.number();
            if (kind == UNESCAPED) {
                PackedJson.write(builder.out(), string(in.number()));
                return;
            }
            check((kind == ARRAY || kind == OBJECT) && depth < Json.DEPTH_MAX && in.number() == NUMBER);
            JsonBuilder.Container container = kind == ARRAY ? builder.beginArray() : builder.beginObject();
            for (int left = in.count(); left > 0; left--) {
                if (kind == OBJECT) {
                    builder.name(string(in.number()));
                }
                read(in.number(), depth + 1);
                builder.endChild(container);
            }
            builder.end(container);
        }

        private Bytes string(long form) {
            check(form == STRING);
            Bytes string = in.string();
            check(Utf8.isValid(string));
            bytes += string.length();
            return string;
        }
    }

    /**
     * Reserves memory for all values in the text before any is built, because a few compressed bytes can expand to
     * millions.
     */
    private static void countValues(RdbReader in, Bytes text) {
        // Values take about as much memory as their text.
        LongSupplier memoryBytes = text::length;
        byte[] array = text.array();
        int end = text.offset() + text.length();
        boolean isInString = false;
        for (int at = text.offset(); at < end; at++) {
            switch (array[at]) {
                case '"' -> isInString = !isInString;
                case '\\' -> at++;
                case ',', '[', '{' -> {
                    if (!isInString) {
                        in.grows(memoryBytes);
                    }
                }
                default -> {}
            }
        }
    }

    static void check(boolean isValid) {
        if (!isValid) {
            throw new CorruptBytesException("a module value that is not a JSON document");
        }
    }
}
