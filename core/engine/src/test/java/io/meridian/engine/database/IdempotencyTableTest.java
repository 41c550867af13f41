// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.IdempotencyTable.Request;
import io.meridian.engine.memory.MemoryAccount;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long idempotency keys are kept, and how much memory they take. */
final class IdempotencyTableTest {
    private final MemoryAccount memory = new MemoryAccount();
    private final IdempotencyTable table = new IdempotencyTable(memory);
    private long memoryBytesMax = Long.MAX_VALUE;

    private void keep(String key, long millis, int replyBytes) {
        table.keep(Bytes.of(key), new Request(key.hashCode(), millis), Bytes.of(new byte[replyBytes]), memoryBytesMax);
    }

    private boolean knows(String key, long nowMillis) {
        return table.find(Bytes.of(key), nowMillis, memoryBytesMax).isPresent();
    }

    @Test
    void aKeyIsKeptForADayOrLongerIfThereAreFew() {
        long day = IdempotencyTable.AGE_MILLIS;
        keep("k0", 1_000, 1);
        assertThat(knows("k0", 10 * day)).isTrue();

        for (int i = 1; i <= IdempotencyTable.KEYS_MIN; i++) {
            keep("k" + i, 2_000, 1);
        }

        assertThat(knows("k0", 1_000 + day)).isTrue();
        assertThat(knows("k0", 1_001 + day)).isFalse();
        assertThat(knows("k1", 10 * day)).isTrue();
    }

    /** Otherwise a client that sends many requests could cause other clients' retries to be applied twice. */
    @Test
    @Tag("long")
    void aFullTableRejectsNewKeysInsteadOfDroppingRecentOnes() {
        for (int i = 0; i < IdempotencyTable.KEYS_MAX; i++) {
            assertThat(table.isFull(memoryBytesMax)).isFalse();
            keep("k" + i, i, 0);
        }
        assertThat(table.isFull(memoryBytesMax)).isTrue();

        assertThat(knows("k0", IdempotencyTable.AGE_MILLIS_MIN + 1)).isFalse();
        assertThat(table.isFull(memoryBytesMax)).isFalse();
    }

    /** No command frees this memory, so it could block all writes even to an empty database. */
    @Test
    void theTableLeavesMostOfTheMemoryToKeys() {
        memoryBytesMax = 4 << 20;
        int count = 0;
        while (!table.isFull(memoryBytesMax)) {
            keep("k" + count++, 0, 1_000);
        }

        assertThat(memory.bytes()).isBetween(1L << 20, (1L << 20) + 2_000);
        assertThat(count).as("long replies are dropped before keys").isGreaterThan(4_000);
        assertThat(knows("k0", IdempotencyTable.AGE_MILLIS_MIN)).isTrue();
        assertThat(knows("k0", IdempotencyTable.AGE_MILLIS_MIN + 1)).isFalse();
        assertThat(table.isFull(memoryBytesMax)).isFalse();
    }

    @Test
    void longRepliesAreDroppedOldestFirstButTheirKeysStay() {
        int count = (int) (IdempotencyTable.BYTES_MAX / IdempotencyTable.REPLY_BYTES_MAX) + 10;
        for (int i = 0; i < count; i++) {
            keep("k" + i, i, IdempotencyTable.REPLY_BYTES_MAX);
        }

        assertThat(knows("k0", 0)).isTrue();
        assertThat(table.replyTo(Bytes.of("k0"))).isEmpty();
        assertThat(table.replyTo(Bytes.of("k" + (count - 1)))).isPresent();
        assertThat(memory.bytes()).isBetween(IdempotencyTable.BYTES_MAX / 2, IdempotencyTable.BYTES_MAX * 11 / 10);
    }

    @Test
    void aCopyHasTheSameKeys() {
        keep("a", 1, 5);
        keep("long", 2, 0);
        ByteWriter out = new ByteWriter(64);
        table.frozen().writeTo(out);
        MemoryAccount other = new MemoryAccount();
        IdempotencyTable copy = new IdempotencyTable(other);

        copy.addFrom(new ByteReader(out.toBytes()), 0);

        assertThat(copy.find(Bytes.of("a"), 0, memoryBytesMax)).hasValue(new Request("a".hashCode(), 1));
        assertThat(copy.replyTo(Bytes.of("a"))).hasValue(Bytes.of(new byte[5]));
        assertThat(copy.find(Bytes.of("long"), 0, memoryBytesMax)).isPresent();
        assertThat(copy.replyTo(Bytes.of("long"))).isEmpty();
        assertThat(other.bytes()).isEqualTo(memory.bytes());
    }
}
