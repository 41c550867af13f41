// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Encodes replies as RESP2 or RESP3 into a reusable array. Not thread-safe. */
public final class RespWriter {
    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] NIL2 = ascii("$-1\r\n");
    private static final byte[] NIL3 = ascii("_\r\n");
    private static final byte[] NIL_ARRAY2 = ascii("*-1\r\n");

    /** At this length, a writer with a spill callback spills instead of growing. */
    private static final int SPILL_BYTES = 64 * 1024;

    private byte[] array = new byte[4096];
    private int length;
    private @Nullable BooleanSupplier spill;
    // Whether the rest of the reply should be skipped, because the connection has closed.
    private boolean isAborted;

    public byte[] array() {
        return array;
    }

    public int length() {
        return length;
    }

    public void clear() {
        length = 0;
    }

    /**
     * Sets the callback that drains the writer when it fills up in the middle of a reply. The callback clears the
     * writer, and returns whether the rest of the reply is still needed. With null, the array grows instead.
     */
    void spillTo(@Nullable BooleanSupplier drain) {
        spill = drain;
        isAborted = false;
    }

    /** The size of the array that the writer retains between uses. */
    int capacity() {
        return array.length;
    }

    /** Appends a reply in the given protocol version, 2 or 3. */
    public void write(Reply reply, int protocol) {
        switch (reply) {
            case Reply.Bulk bulk -> bulk(bulk.bytes());
            case Reply.Status status -> {
                if (status.text().equals("OK")) {
                    raw(OK);
                } else {
                    line('+', Bytes.of(status.text()));
                }
            }
            case Reply.Int number -> number(':', number.value());
            case Reply.Nil _ -> raw(protocol == 2 ? NIL2 : NIL3);
            case Reply.NilArray _ -> raw(protocol == 2 ? NIL_ARRAY2 : NIL3);
            case Reply.Failure failure -> line('-', failure.bytes());
            case Reply.Array _, Reply.Pairs _, Reply.Members _ -> {
                writeHeader(reply, protocol);
                writeAll(items(reply), protocol);
            }
            case Reply.Tuples tuples -> tuples(tuples.keysAndValues(), protocol);
            case Reply.Streams streams -> {
                if (protocol == 2) {
                    writePairs(streams.keysAndValues(), protocol);
                } else {
                    number('%', streams.keysAndValues().size() / 2);
                    writeAll(streams.keysAndValues(), protocol);
                }
            }
            case Reply.Push push -> {
                number(protocol == 2 ? '*' : '>', push.items().size());
                writeAll(push.items(), protocol);
            }
            case Reply.ByProtocol either -> write(protocol == 2 ? either.resp2() : either.resp3(), protocol);
            case Reply.Real real -> real(Bytes.of(Numbers.format(real.value())), protocol);
            case Reply.Decimal decimal -> real(decimal.digits(), protocol);
            case Reply.Truth truth -> {
                if (protocol == 2) {
                    number(':', truth.value() ? 1 : 0);
                } else {
                    line('#', Bytes.of(truth.value() ? "t" : "f"));
                }
            }
            case Reply.Verbatim verbatim -> verbatim(verbatim, protocol);
        }
    }

    /**
     * Like {@link #write}, but stops before the items of a long aggregate that ends the reply, such as SCAN's keys.
     *
     * @return the items that the caller must still write; empty if the reply is complete
     */
    List<Reply> writeUpToLongTail(Reply reply, int protocol, int itemsMax) {
        if (reply instanceof Reply.Tuples(List<Reply> flat) && flat.size() > itemsMax) {
            List<Reply> tuples = protocol == 2 ? flat : inPairs(flat);
            number('*', tuples.size());
            return tuples;
        }
        List<Reply> items = items(reply);
        if (items.isEmpty()) {
            write(reply, protocol);
            return items;
        }
        writeHeader(reply, protocol);
        if (items.size() > itemsMax) {
            return items;
        }
        for (int i = 0; i < items.size() - 1 && !isAborted; i++) {
            write(items.get(i), protocol);
        }
        return isAborted ? List.of() : writeUpToLongTail(items.getLast(), protocol, itemsMax);
    }

    private static List<Reply> inPairs(List<Reply> flat) {
        return new AbstractList<>() {
            @Override
            public Reply get(int index) {
                return new Reply.Array(flat.subList(2 * index, 2 * index + 2));
            }

            @Override
            public int size() {
                return flat.size() / 2;
            }
        };
    }

    /** The items of an array, map or set reply. Empty for any other reply. */
    private static List<Reply> items(Reply reply) {
        return switch (reply) {
            case Reply.Array all -> all.items();
            case Reply.Pairs pairs -> pairs.keysAndValues();
            case Reply.Members members -> members.items();
            case Reply.Bulk _,
                    Reply.Status _,
                    Reply.Int _,
                    Reply.Nil _,
                    Reply.NilArray _,
                    Reply.Failure _,
                    Reply.Tuples _,
                    Reply.Streams _,
                    Reply.Push _,
                    Reply.ByProtocol _,
                    Reply.Real _,
                    Reply.Decimal _,
                    Reply.Truth _,
                    Reply.Verbatim _ -> List.of();
        };
    }

    /** Writes the header of a reply that has {@link #items}. */
    private void writeHeader(Reply reply, int protocol) {
        int size = items(reply).size();
        if (protocol != 2 && reply instanceof Reply.Pairs) {
            number('%', size / 2);
        } else {
            number(protocol != 2 && reply instanceof Reply.Members ? '~' : '*', size);
        }
    }

    private void writeAll(List<Reply> items, int protocol) {
        for (int i = 0; i < items.size() && !isAborted; i++) {
            write(items.get(i), protocol);
        }
    }

    private void tuples(List<Reply> items, int protocol) {
        if (protocol == 2) {
            number('*', items.size());
            writeAll(items, protocol);
        } else {
            writePairs(items, protocol);
        }
    }

    private void writePairs(List<Reply> items, int protocol) {
        number('*', items.size() / 2);
        for (int i = 0; i < items.size() && !isAborted; i += 2) {
            number('*', 2);
            write(items.get(i), protocol);
            write(items.get(i + 1), protocol);
        }
    }

    private void real(Bytes digits, int protocol) {
        if (protocol == 2) {
            bulk(digits);
        } else {
            line(',', digits);
        }
    }

    private void verbatim(Reply.Verbatim verbatim, int protocol) {
        if (protocol == 2) {
            bulk(verbatim.bytes());
            return;
        }
        number('=', verbatim.bytes().length() + 4L);
        raw(ascii(verbatim.format() + ":"));
        Bytes bytes = verbatim.bytes();
        reserve(bytes.length() + 2);
        bytes.copyTo(array, length);
        length += bytes.length();
        endLine();
    }

    private void bulk(Bytes bytes) {
        bulkHeader(bytes.length());
        reserve(bytes.length() + 2);
        bytes.copyTo(array, length);
        length += bytes.length();
        endLine();
    }

    /** Writes the header of a bulk string. The caller writes the content. */
    void bulkHeader(int size) {
        number('$', size);
    }

    /** Writes the line break that ends a bulk string. */
    void bulkEnd() {
        reserve(2);
        endLine();
    }

    private void line(char type, Bytes text) {
        reserve(text.length() + 3);
        array[length++] = (byte) type;
        for (int i = 0; i < text.length(); i++) {
            byte b = text.at(i);
            // An error may quote client input, which must not be able to end the line.
            array[length++] = b == '\r' || b == '\n' ? (byte) ' ' : b;
        }
        endLine();
    }

    private void number(char type, long value) {
        reserve(24);
        array[length++] = (byte) type;
        long rest = value;
        if (rest < 0) {
            if (rest == Long.MIN_VALUE) {
                raw(ascii(Long.toString(rest)));
                reserve(2);
                endLine();
                return;
            }
            array[length++] = '-';
            rest = -rest;
        }
        int digits = 1;
        for (long bound = rest; bound >= 10; bound /= 10) {
            digits++;
        }
        for (int i = length + digits - 1; i >= length; i--) {
            array[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
        endLine();
    }

    private void raw(byte[] bytes) {
        reserve(bytes.length);
        System.arraycopy(bytes, 0, array, length, bytes.length);
        length += bytes.length;
    }

    private void endLine() {
        array[length++] = '\r';
        array[length++] = '\n';
    }

    private void reserve(int count) {
        if (array.length - length < count) {
            grow(count);
        }
    }

    private void grow(int count) {
        BooleanSupplier drain = spill;
        if (drain != null && length >= SPILL_BYTES) {
            isAborted = !drain.getAsBoolean();
        }
        if (array.length - length < count) {
            array = Arrays.copyOf(
                    array, Math.max(Math.addExact(length, count), Math.addExact(array.length, array.length >> 1)));
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
