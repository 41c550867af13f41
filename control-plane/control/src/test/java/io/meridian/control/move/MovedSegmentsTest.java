// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.placement.Layout;
import io.meridian.proto.SegmentStatus;
import io.meridian.store.segment.repair.SegmentCopies;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MovedSegmentsTest {
    private static final long INDEX = 10;

    private static MovedSegments of(Map<String, SegmentStatus> answers) {
        return new MovedSegments(
                List.of("a", "b", "c"), new SegmentCopies(answers), new Layout.Fence("us/0", 1, INDEX, 0));
    }

    private static SegmentStatus lacking(long bytes, long appliedIndex, boolean lacksSpace) {
        return SegmentStatus.newBuilder()
                .setAppliedIndex(appliedIndex)
                .setMissingSegments(Long.signum(bytes))
                .setMissingBytes(bytes)
                .setLacksSpace(lacksSpace)
                .build();
    }

    @Test
    void learnersAndVotersThatLagOrAreSilentDoNotMakeAMajority() {
        SegmentStatus complete = lacking(0, INDEX, false);

        assertThat(of(Map.of("a", complete, "b", lacking(0, INDEX - 1, false), "learner", complete))
                        .isOnMajority())
                .isFalse();
        assertThat(of(Map.of("a", complete, "c", complete)).isOnMajority()).isTrue();
    }

    @Test
    void aLackOfSpaceMattersOnlyIfNoMajorityRemains() {
        SegmentStatus full = lacking(5, INDEX, true);

        assertThat(of(Map.of("a", full)).votersWithoutSpace()).isEmpty();
        assertThat(of(Map.of("a", full, "c", full)).votersWithoutSpace()).containsExactly("a", "c");
    }

    @Test
    void theProgressIsThatOfTheFastestMajority() {
        assertThat(of(Map.of("a", lacking(70, INDEX, false), "b", lacking(20, INDEX, false)))
                        .missingBytes(100))
                .isEqualTo(70);
    }
}
