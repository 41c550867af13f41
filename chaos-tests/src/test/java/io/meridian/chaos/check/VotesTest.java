// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VotesTest {
    private static final List<String> AB = List.of("a", "b");
    private static final List<String> AC = List.of("a", "c");

    @Test
    void rolesIdentifyTheVoterList() {
        assertThat(Votes.matching(List.of(AB, AC), Map.of("a", "leader", "b", "learner")))
                .contains(AC);
        assertThat(Votes.matching(List.of(AB, List.of("b", "a")), Map.of("a", "leader")))
                .contains(AB);
    }

    @Test
    void mixtureOfTwoVoterListsMatchesNeither() {
        assertThat(Votes.matching(List.of(AB, AC), Map.of("a", "leader", "b", "follower", "c", "follower")))
                .isEmpty();
    }

    @Test
    void supersetsKeepEveryVoter() {
        List<String> all = List.of("a", "b", "c");
        assertThat(Votes.supersets(List.of("a"), all)).containsExactly(List.of("a"), AB, AC, all);
    }

    @Test
    void leaderMustExistAndBeAVoter() {
        assertThat(Votes.matching(List.of(AB), Map.of("a", "follower", "b", "follower")))
                .isEmpty();
        assertThat(Votes.matching(List.of(AB), Map.of("a", "follower", "c", "leader")))
                .isEmpty();
    }

    @Test
    void unreachableNodesMayLeaveItAmbiguous() {
        assertThat(Votes.matching(List.of(AB, AC), Map.of("a", "leader"))).isEmpty();
    }
}
