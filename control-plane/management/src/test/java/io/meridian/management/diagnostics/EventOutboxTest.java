// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EventOutboxTest {
    private final EventOutbox outbox = new EventOutbox();

    private Optional<byte[]> read() {
        return outbox.next().toCompletableFuture().resultNow();
    }

    @Test
    void aFullOutboxRefusesEventsUntilItIsRead() {
        assertThat(outbox.offer(new byte[EventOutbox.BYTES_MAX - 1])).isTrue();
        assertThat(outbox.offer(new byte[1])).isTrue();
        assertThat(outbox.offer(new byte[1])).isFalse();

        assertThat(read()).isPresent();
        assertThat(outbox.offer(new byte[1])).isTrue();
    }

    @Test
    void theLastEventReplacesUnreadOnes() {
        assertThat(outbox.offer(new byte[EventOutbox.BYTES_MAX])).isTrue();
        outbox.end(new byte[] {7});

        assertThat(read().orElseThrow()).containsExactly(7);
        assertThat(read()).isEmpty();
    }
}
