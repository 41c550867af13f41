// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RivalCandidatesTest {
    private static final int TIMEOUT = 1_500;

    @Test
    void votersThatAskAtTheSameTimeCampaignInTurn() {
        List<String> voters = List.of("a", "b", "c");

        assertThat(voters)
                .map(self -> {
                    RivalCandidates rivals = new RivalCandidates(self);
                    voters.stream()
                            .filter(other -> !other.equals(self))
                            .forEach(other -> rivals.granted(other, 2, TIMEOUT, 0));
                    return rivals.waitMillis(2, TIMEOUT, 0);
                })
                .containsExactly(300L, 600L, 900L);
    }

    @Test
    void aRivalThatDoesNotCampaignIsForgotten() {
        RivalCandidates rivals = new RivalCandidates("b");
        assertThat(rivals.waitMillis(2, TIMEOUT, 0)).isZero();
        rivals.granted("a", 2, TIMEOUT, 0);
        assertThat(rivals.waitMillis(3, TIMEOUT, 0)).isZero();
        assertThat(rivals.waitMillis(2, TIMEOUT, 600)).isZero();

        rivals.granted("c", 2, TIMEOUT, 600);
        assertThat(rivals.waitMillis(2, TIMEOUT, 600)).isEqualTo(300);
    }
}
