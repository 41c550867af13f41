// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.entry.CommandBatch;
import org.junit.jupiter.api.Test;

final class OwnWritesTest {
    @Test
    void mostRecentWritesAreRecognized() {
        OwnWrites writes = new OwnWrites();
        assertThat(writes.has(1, 1)).isFalse();
        for (int sequence = 1; sequence <= 1000; sequence++) {
            writes.add(sequence, 2);
            writes.add(sequence, CommandBatch.COMMANDS_MAX.standard());
        }

        for (int sequence = 489; sequence <= 1000; sequence++) {
            assertThat(writes.has(sequence, 1)).isFalse();
            assertThat(writes.has(sequence, 2)).isTrue();
            assertThat(writes.has(sequence, 3)).isFalse();
            assertThat(writes.has(sequence, CommandBatch.COMMANDS_MAX.standard()))
                    .isTrue();
        }
        assertThat(writes.has(488, CommandBatch.COMMANDS_MAX.standard())).isFalse();
        assertThat(writes.has(1001, 2)).isFalse();
    }
}
