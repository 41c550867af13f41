// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.NewerVersionException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodecTest {
    enum Color {
        RED,
        GREEN
    }

    record Point(int x, long y) {}

    record Shape(String name, Bytes data, boolean isOpen, Color color, List<Point> points, Optional<Point> center) {}

    record LaterPoint(int x, long y, String label) {}

    record Unsupported(double ratio) {}

    private static final Codec<Shape> SHAPES = Codec.of(Shape.class);
    private static final Shape SHAPE = new Shape(
            "é",
            Bytes.of(new byte[] {0, -1}),
            true,
            Color.GREEN,
            List.of(new Point(-1, 300), new Point(0, 0)),
            Optional.of(new Point(1, 0)));

    @Test
    void theEncodingIsStable() {
        assertThat(HexFormat.of().formatHex(SHAPES.encode(SHAPE).toArray()))
                .isEqualTo("3f" + "02c3a9" + "0200ff" + "01" + "01" + "02" + "0301d804" + "00" + "01" + "0102");
        assertThat(SHAPES.decode(SHAPES.encode(SHAPE))).isEqualTo(SHAPE);
    }

    @Test
    void emptyComponentsTakeNoSpace() {
        Shape empty = new Shape("", Bytes.EMPTY, false, Color.RED, List.of(), Optional.empty());

        assertThat(SHAPES.encode(empty).length()).isOne();
        assertThat(SHAPES.decode(SHAPES.encode(empty))).isEqualTo(empty);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, Integer.MIN_VALUE, -65, -1, 0, 63, 64, Integer.MAX_VALUE, Long.MAX_VALUE})
    void numbersKeepTheirValue(long number) {
        Codec<Point> points = Codec.of(Point.class);
        Point point = new Point((int) number, number);

        assertThat(points.decode(points.encode(point))).isEqualTo(point);
    }

    @Test
    void anAppendedComponentIsCompatibleUntilItIsUsed() {
        Codec<Point> old = Codec.of(Point.class);
        Codec<LaterPoint> later = Codec.of(LaterPoint.class);

        assertThat(later.decode(old.encode(new Point(1, 2)))).isEqualTo(new LaterPoint(1, 2, ""));
        assertThat(later.encode(new LaterPoint(1, 2, ""))).isEqualTo(old.encode(new Point(1, 2)));
        assertThatThrownBy(() -> old.decode(later.encode(new LaterPoint(1, 2, "a"))))
                .isInstanceOf(NewerVersionException.class);
    }

    @Test
    void anUnknownConstantNeedsANewerVersion() {
        assertThatThrownBy(() -> Codec.of(Color.class).decode(Bytes.of(new byte[] {2})))
                .isInstanceOf(NewerVersionException.class);
    }

    @Test
    void truncatedOrExtendedInputIsRefused() {
        Bytes encoded = SHAPES.encode(SHAPE);
        for (int length = 0; length < encoded.length(); length++) {
            Bytes part = encoded.slice(0, length);
            assertThatThrownBy(() -> SHAPES.decode(part)).isInstanceOf(CorruptBytesException.class);
        }
        byte[] longer = new byte[encoded.length() + 1];
        encoded.copyTo(longer, 0);
        assertThatThrownBy(() -> SHAPES.decode(Bytes.of(longer))).isInstanceOf(CorruptBytesException.class);
    }

    @Test
    void anUnsupportedTypeIsRefusedAtOnce() {
        assertThatThrownBy(() -> Codec.of(Unsupported.class)).hasMessage("cannot encode double");
    }
}
