// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.proto.MoveTargetStatus;
import io.meridian.time.NodeClock;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MoveTargetTest {
    private final MoveTargetStatus.Builder status = MoveTargetStatus.newBuilder()
            .setFeatureLevel(1)
            .addAwaitedNodes("ap-1 (not connected)")
            .setFreeBytes(10 << 20);
    private final MoveTarget target = new MoveTarget("eu/1", () -> Optional.of(status.build()), NodeClock.ofSystem());

    @Test
    void keysDoNotMoveToAGroupWithALowerFeatureLevel() {
        assertThatThrownBy(() -> target.requireLevel("us/0", 2))
                .hasMessage(
                        "group eu/1 is at feature level 1, and us/0 at 2: to upgrade it is waiting for ap-1 (not connected)");
        status.setFeatureLevel(2);
        target.requireLevel("us/0", 2);
        target.requireLevel("us/0", 1);
    }

    @Test
    void onlyAFreshStatusEndsACopyForLackOfMemory() {
        target.reserveMemory(6 << 20);
        // The first values have gone cold.
        target.reserveMemory(6 << 20);
        status.setFreeBytes(4 << 20);
        assertThatThrownBy(() -> target.reserveMemory(6 << 20)).hasMessageContaining("has only 4194304 bytes left");
    }
}
