// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.testing.Allocated;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a table grows and shrinks; the tests of the value types cover the rest. */
final class FieldTableTest {
    private static final int FIELDS = 3_000;
    private static final int LARGE = FieldTable.FLAT_SIZE_MAX + 2 * FIELDS;
    private static final int TIMES = 100;

    private final FieldTable table = new FieldTable(SipHash.seeded(1), 0);

    FieldTableTest() {
        table.abandonOrder();
    }

    @Test
    void fieldsAreFoundAfterAnyInsertsAndRemovals() {
        for (int i = 0; i < FIELDS; i++) {
            table.set(field(i), field(-i));
        }
        for (int gone = 0; gone < FIELDS; gone++) {
            assertThat(table.remove(field(gone))).isTrue();
            assertThat(table.find(field(gone))).isNegative();
            for (int i = gone + 1; i < FIELDS; i += 1 + FIELDS / 50) {
                assertThat(table.valueAt(table.find(field(i)))).isEqualTo(field(-i));
            }
        }
        assertThat(table.size()).isZero();
    }

    @Test
    void addingAndRemovingOneFieldNeverResizesRepeatedly() {
        for (int i = 0; i < FIELDS; i++) {
            table.set(field(i), Bytes.EMPTY);
            assertNoRepeatedResize();
        }
        for (int i = 0; i < FIELDS; i++) {
            table.remove(field(i));
            assertNoRepeatedResize();
        }
    }

    @Test
    void fieldsAreFoundWhileATableIsSplitAndMergedAgain() {
        fill(LARGE);
        assertHolds(table, 0, LARGE);

        for (int i = 0; i < LARGE - FIELDS; i++) {
            assertThat(table.remove(field(i))).isTrue();
        }

        assertHolds(table, LARGE - FIELDS, LARGE);
        assertThat(table.find(field(0))).isNegative();
    }

    @Test
    @Tag("long")
    void copiesOfALargeTableAndTheirOriginalChangeIndependently() {
        fill(LARGE);
        FieldTable copy = table.copy();
        FieldTable duplicate = table.duplicate();

        for (int i = 0; i < FIELDS; i++) {
            table.remove(field(i));
            duplicate.set(field(LARGE + i), field(-LARGE - i));
        }
        copy.remove(field(LARGE - 1));

        assertHolds(table, FIELDS, LARGE);
        assertHolds(duplicate, 0, LARGE + FIELDS);
        assertHolds(copy, 0, LARGE - 1);
    }

    @Test
    void aLargeTableSharesItsPagesWithACopy() {
        fill(LARGE);

        assertThat(Allocated.during(table::copy)).isLessThan(100_000);
    }

    @Test
    void aRepeatedFieldIsDetectedInALargeTable() {
        for (int i = 0; i <= LARGE; i++) {
            table.append(field(i % LARGE), Bytes.EMPTY);
        }

        assertThatThrownBy(table::checkDistinct).isInstanceOf(CorruptBytesException.class);
    }

    @Test
    void anEntryIsSharedOnlyIfItHasTheSameFieldAndValue() {
        byte[] entry = FieldTable.entryOf(field(1), field(2));
        Bytes field = FieldTable.fieldOf(entry);

        assertThat(FieldTable.sharedEntryOf(field, field(2))).isSameAs(entry);
        assertThat(FieldTable.sharedEntryOf(field, field(3))).isEqualTo(FieldTable.entryOf(field, field(3)));
        assertThat(FieldTable.sharedEntryOf(field, Bytes.EMPTY)).isEqualTo(FieldTable.entryOf(field, Bytes.EMPTY));
    }

    private void fill(int size) {
        for (int i = 0; i < size; i++) {
            table.set(field(i), field(-i));
        }
    }

    private static void assertHolds(FieldTable table, int from, int to) {
        assertThat(table.size()).isEqualTo(to - from);
        assertThat(IntStream.range(from, to)
                        .filter(i -> !table.valueAt(table.find(field(i))).equals(field(-i))))
                .isEmpty();
    }

    /** Resizing each time would allocate a thousand bytes per field. */
    private void assertNoRepeatedResize() {
        Bytes other = Bytes.of("other");
        long bytes = Allocated.during(() -> {
            for (int i = 0; i < TIMES; i++) {
                table.set(other, Bytes.EMPTY);
                table.remove(other);
            }
        });
        assertThat(bytes).as("with %d fields", table.size()).isLessThan(100_000 + 200L * table.size());
    }

    private static Bytes field(int number) {
        return Bytes.of("field:" + number);
    }
}
