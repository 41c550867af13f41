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
 * document = module:number 5 text:string 0         5: a string follows, 0: end of the value
 * </pre>
 */
public final class RdbJson {
    /**
     * The module ID: ReJSON-RL in 6-bit characters, and the encoding version, 3, in the last ten bits
     * (moduleTypeEncodeId in module.c).
     */
    public static final long MODULE = 0x45E2_5238_DF91_2C03L;

    private static final int STRING = 5;
    private static final int END = 0;

    private RdbJson() {}

    /** Writes the type {@link RdbType#MODULE} and a document. */
    public static void write(RdbWriter out, JsonValue document) {
        out.type(RdbType.MODULE);
        out.number(MODULE);
        out.number(STRING);
        out.string(JsonText.of(document.root()));
        out.number(END);
    }

    /** Like {@link #write}, for a document of any size. It serializes it twice, because the length comes first. */
    public static void writeUnbounded(RdbWriter out, JsonValue document) {
        long[] length = {0};
        JsonText.inChunks(document.root(), chunk -> length[0] += chunk.length());
        out.type(RdbType.MODULE);
        out.number(MODULE);
        out.number(STRING);
        out.number(length[0]);
        JsonText.inChunks(document.root(), out::raw);
        out.number(END);
    }

    /**
     * Reads a document that follows its type. Throws CorruptBytesException for another module's value, and for text
     * that JSON.SET would reject.
     *
     * @param seed see {@link JsonValue#JsonValue}
     */
    public static JsonValue read(RdbReader in, long seed) {
        check(in.number() == MODULE && in.number() == STRING);
        Bytes text = in.string();
        check(in.number() == END && Utf8.isValid(text));
        countValues(in, text);
        try {
            return new JsonValue(
                    seed, JsonParser.parse(text, SipHash.seeded(seed)).value());
        } catch (CommandException _) {
            throw new CorruptBytesException("a JSON document with invalid text");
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

    private static void check(boolean isValid) {
        if (!isValid) {
            throw new CorruptBytesException("a module value that is not a JSON document");
        }
    }
}
