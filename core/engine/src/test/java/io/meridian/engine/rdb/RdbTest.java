// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RdbTest {
    /** The polynomial's published check value; and the eight-byte path agrees with the bytewise one. */
    @Test
    void theChecksumMatchesRedis() {
        assertThat(Crc64.of(Bytes.of("123456789"))).isEqualTo(0xE9C6D914C4B8D9CAL);
        assertThat(Crc64.of(Bytes.of("xxx123456789xx").slice(3, 12))).isEqualTo(0xE9C6D914C4B8D9CAL);
        assertThat(Crc64.of(Bytes.EMPTY)).isZero();
    }

    @Test
    void everyNumberRoundTrips() {
        ByteWriter out = new ByteWriter(100);
        RdbWriter writer = new RdbWriter(out);
        List<Long> numbers = new ArrayList<>(List.of(-1L, Long.MAX_VALUE, Long.MIN_VALUE));
        for (int bits = 0; bits < 63; bits++) {
            numbers.addAll(List.of((1L << bits) - 1, 1L << bits));
        }
        numbers.forEach(writer::number);

        RdbReader reader = new RdbReader(new ByteReader(out.toBytes()), _ -> {});
        assertThat(numbers).allSatisfy(number -> assertThat(reader.number()).isEqualTo(number));
    }

    @Test
    void everyStringRoundTrips() {
        ByteWriter out = new ByteWriter(100);
        RdbWriter writer = new RdbWriter(out);
        List<Bytes> strings = elements();
        strings.forEach(writer::string);

        RdbReader reader = new RdbReader(new ByteReader(out.toBytes()), _ -> {});
        assertThat(strings).allSatisfy(string -> assertThat(reader.string()).isEqualTo(string));
    }

    /** Lengths at the boundaries where an element's prefix or back-length needs another byte. */
    @Test
    void everyListpackElementRoundTrips() {
        List<Bytes> elements = elements();
        for (int length : new int[] {62, 63, 64, 125, 126, 127, 4_095, 4_096, 16_380, 16_381, 16_382, 2_097_145}) {
            for (int more = 0; more < 3; more++) {
                elements.add(Bytes.of("x".repeat(length + more)));
            }
        }
        ListpackWriter writer = new ListpackWriter();
        int bytes = ListpackWriter.emptyBytes();
        for (Bytes element : elements) {
            writer.add(element);
            bytes += ListpackWriter.bytesFor(element);
        }
        Bytes written = writer.finish();

        assertThat(written.length()).isEqualTo(bytes);
        List<Bytes> read = new ArrayList<>();
        new Listpack(written).forEachRemaining(read::add);
        assertThat(read).isEqualTo(elements);
        assertThatThrownBy(() -> new Listpack(written.slice(0, written.length() - 1)))
                .isInstanceOf(CorruptBytesException.class);
    }

    @Test
    void aListpackMayHaveMoreElementsThanItsHeaderCanCount() {
        ListpackWriter writer = new ListpackWriter();
        for (int i = 0; i < 70_000; i++) {
            writer.add(i);
        }

        Listpack listpack = new Listpack(writer.finish());
        for (int i = 0; i < 70_000; i++) {
            assertThat(listpack.nextNumber()).isEqualTo(i);
        }
        assertThat(listpack.hasNext()).isFalse();
    }

    private static List<Bytes> elements() {
        List<Bytes> elements = new ArrayList<>(List.of(
                Bytes.EMPTY, Bytes.of("a"), Bytes.of("01"), Bytes.of("-0"), Bytes.of("-"), Bytes.of("12345678901")));
        for (int bits = 0; bits < 63; bits++) {
            long limit = 1L << bits;
            for (long number : new long[] {limit - 1, limit, -limit, -limit - 1}) {
                elements.add(Numbers.format(number));
            }
        }
        elements.add(Numbers.format(Long.MAX_VALUE));
        elements.add(Numbers.format(Long.MIN_VALUE));
        return elements;
    }
}
