// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.JsonEscape;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Serializes values as RedisJSON does, and limits the total output of one command. */
public final class JsonText {
    // Exponent notation is used above this many integer digits, and above this many leading fractional zeros.
    private static final int PLAIN_DIGITS_MAX = 16;
    private static final int PLAIN_ZEROS_MAX = 4;

    private static final int CHUNK_BYTES = 64 << 10;

    /** The buffer grows by half, and its content is copied at the end. */
    private static final int COPIES = 2;

    private final ByteWriter out;
    private final Layout layout;
    private int depth;
    private long returnedBytes;
    private LongConsumer memory = _ -> {};
    private long chargedBytes;

    /**
     * The formatting options of JSON.GET.
     *
     * @param indent written at the start of a line, once per nesting level
     * @param newline written before each child, and before the closing bracket of a non-empty container
     * @param space written after the colon of a member
     */
    public record Layout(Bytes indent, Bytes newline, Bytes space) {
        public static final Layout COMPACT = new Layout(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
    }

    public JsonText(Layout layout) {
        this(layout, new ByteWriter(128));
    }

    private JsonText(Layout layout, ByteWriter out) {
        this.layout = layout;
        this.out = out;
    }

    /** Has the heap of the output charged as it grows. */
    public JsonText chargingTo(LongConsumer account) {
        memory = account;
        return this;
    }

    /** Serializes one value without whitespace. */
    public static Bytes of(Json value) {
        JsonText text = new JsonText(Layout.COMPACT);
        text.value(value);
        return text.take();
    }

    /** Like {@link #of}, for a text of any length. Each chunk is valid only during its call. */
    static void inChunks(Json value, Consumer<Bytes> to) {
        ByteWriter out = ByteWriter.chunked(CHUNK_BYTES, full -> {
            to.accept(full.toBytes());
            full.clear();
        });
        new JsonText(Layout.COMPACT, out).value(value);
        to.accept(out.toBytes());
    }

    /** Returns the output since the previous call. */
    public Bytes take() {
        Bytes text = Bytes.of(out.toArray());
        returnedBytes += text.length();
        out.clear();
        return text;
    }

    /** Writes several values as an array. */
    public void array(List<Json> values) {
        begin('[');
        for (int i = 0; i < values.size(); i++) {
            next(i == 0);
            value(values.get(i));
        }
        end(']', values.isEmpty());
    }

    public void begin(char bracket) {
        out.u8(bracket);
        depth++;
    }

    /** Starts the next child of the open container. */
    public void next(boolean isFirst) {
        if (!isFirst) {
            out.u8(',');
        }
        line();
    }

    public void name(Bytes name) {
        string(name);
        out.u8(':');
        raw(layout.space);
    }

    public void end(char bracket, boolean isEmpty) {
        depth--;
        if (!isEmpty) {
            line();
        }
        out.u8(bracket);
    }

    public void value(Json value) {
        checkLength();
        switch (value.kind()) {
            case NULL -> ascii("null");
            case BOOLEAN -> ascii(value.scalar().booleanValue() ? "true" : "false");
            case INTEGER -> ascii(integer(value.scalar()));
            case NUMBER -> ascii(number(value.scalar().number()));
            case STRING -> string(value.scalar().text());
            case ARRAY, OBJECT -> {
                boolean isArray = value.kind() == Json.Kind.ARRAY;
                boolean[] isFirst = {true};
                begin(isArray ? '[' : '{');
                value.forEachChild((name, child) -> {
                    next(isFirst[0]);
                    isFirst[0] = false;
                    if (name != null) {
                        name(name);
                    }
                    value(child);
                    return true;
                });
                end(isArray ? ']' : '}', isFirst[0]);
            }
        }
    }

    static String integer(PackedJson number) {
        return number.isLong() ? Long.toString(number.integer()) : Long.toUnsignedString(number.integer());
    }

    /** The shortest form that round-trips, always with a point or an exponent: "1.0", "1e16", "2.5e-7". */
    public static String number(double number) {
        if (number == 0) {
            return 1 / number < 0 ? "-0.0" : "0.0";
        }
        double size = Math.abs(number);
        if (size >= 1e-3 && size < 1e7) {
            // Java formats numbers in this range the same way.
            return Double.toString(number);
        }
        BigDecimal exact = new BigDecimal(Numbers.shortest(size)).stripTrailingZeros();
        String digits = exact.unscaledValue().toString();
        String sign = number < 0 ? "-" : "";
        int integerDigits = digits.length() - exact.scale();
        if (integerDigits > PLAIN_DIGITS_MAX || integerDigits <= -PLAIN_ZEROS_MAX - 1) {
            String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
            return sign + digits.charAt(0) + fraction + "e" + (integerDigits - 1);
        }
        String plain = exact.toPlainString();
        return sign + (exact.scale() > 0 ? plain : plain + ".0");
    }

    /** Limits the output, because a short path can match a document many times over. */
    private void checkLength() {
        long bytes = returnedBytes + out.length();
        if (bytes - chargedBytes > CHUNK_BYTES) {
            memory.accept(COPIES * (bytes - chargedBytes));
            chargedBytes = bytes;
        }
        Reply.checkBytes(bytes);
    }

    private void line() {
        raw(layout.newline);
        for (int i = 0; i < depth && !layout.indent.isEmpty(); i++) {
            raw(layout.indent);
            checkLength();
        }
    }

    private void string(Bytes text) {
        byte[] array = text.array();
        int end = text.offset() + text.length();
        int from = text.offset();
        out.u8('"');
        for (int at = from; at < end; at++) {
            byte b = array[at];
            if (JsonEscape.isNeeded(b)) {
                out.raw(array, from, at - from);
                JsonEscape.write(out, b);
                // Escaping can turn one byte into six.
                checkLength();
                from = at + 1;
            }
        }
        out.raw(array, from, end - from);
        out.u8('"');
    }

    private void ascii(String text) {
        for (int i = 0; i < text.length(); i++) {
            out.u8(text.charAt(i));
        }
    }

    private void raw(Bytes text) {
        out.raw(text.array(), text.offset(), text.length());
    }
}
