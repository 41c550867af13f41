// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.budget.NodeBudget;
import org.junit.jupiter.api.Test;

class CapacityTest {
    private static final int REQUESTS = 4_096;
    private static final long BYTES = 64 << 20;
    private static final int PARALLELISM = 200;

    private final Capacity capacity = new Capacity(REQUESTS, BYTES, NodeBudget.ofHeap(1L << 34));

    /** Adds a database that takes all that it may, and keeps it. */
    private int addHanging() {
        Capacity.Share share = capacity.newShare();
        int taken = 0;
        while (taken < PARALLELISM && share.freeRequests() > 0) {
            share.acquire(1, 0);
            taken++;
        }
        return taken;
    }

    @Test
    void requestsRemainForNewDatabasesWhileManyHang() {
        int taken = 0;
        for (int i = 0; i < 100; i++) {
            taken += addHanging();
        }
        assertThat(capacity.newShare().freeRequests()).isEqualTo(Capacity.SMALL_SHARE);

        for (int i = 100; i < 1_100; i++) {
            taken += addHanging();
        }
        assertThat(capacity.newShare().freeRequests()).isEqualTo(1);

        for (int i = 0; i < 1_000; i++) {
            taken += addHanging();
        }
        assertThat(taken).isEqualTo(REQUESTS);
    }

    @Test
    void databaseHoldsAQuarterOfTheBytesAndAllTogetherLeaveHalfForFirstMessages() {
        for (int i = 0; i < 2; i++) {
            Capacity.Share share = capacity.newShare();
            assertThat(share.freeBytes(0)).isEqualTo(BYTES / 4);
            share.acquire(0, BYTES / 4);
            assertThat(share.freeBytes(1)).isZero();
        }

        Capacity.Share third = capacity.newShare();
        assertThat(third.freeBytes(BYTES / 2)).isEqualTo(BYTES / 2);
        third.acquire(0, BYTES / 2);
        assertThat(capacity.newShare().freeBytes(1)).isZero();

        third.release(0, BYTES / 2);
        assertThat(capacity.newShare().freeBytes(1)).isEqualTo(1);
    }

    @Test
    void oneMessageMayExceedTheNodesLimit() {
        Capacity.Share share = capacity.newShare();
        assertThat(share.freeBytes(2 * BYTES)).isEqualTo(2 * BYTES);
        share.acquire(1, 2 * BYTES);

        assertThat(capacity.newShare().freeBytes(2 * BYTES)).isZero();
    }

    @Test
    void freedBytesGoToTheDatabaseThatHasWaited() {
        Capacity.Share holder = capacity.newShare();
        Capacity.Share waiter = capacity.newShare();
        holder.acquire(1, BYTES);
        assertThat(holder.isInTheWay()).isFalse();

        waiter.awaitBytes(BYTES);
        assertThat(holder.isInTheWay()).isTrue();
        holder.release(1, BYTES);

        assertThat(holder.freeBytes(BYTES)).isZero();
        assertThat(waiter.freeBytes(BYTES)).isEqualTo(BYTES);
        waiter.awaitBytes(0);
        assertThat(holder.freeBytes(BYTES)).isEqualTo(BYTES);
    }
}
