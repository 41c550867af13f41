// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Events;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicProgressTest {
    private final SampleRun run = new SampleRun();

    @Test
    void onlyNewWorkInTheGivenRegionsCounts() {
        long sinceNanos = run.now();
        assertThat(stalledAtHome(sinceNanos)).hasSize(6);

        run.store(run.send(Role.IDEMPOTENT, SampleRun.HOME, 0, Outcome.OK));
        run.send(Role.TRANSACTIONAL, SampleRun.HOME, 200, Outcome.UNKNOWN);
        run.send(Role.BRIDGE, SampleRun.FAR, 0, Outcome.OK);
        assertThat(stalledAtHome(sinceNanos)).contains("topic classic-member");

        run.commit(Role.CLASSIC_MEMBER, 9, Outcome.OK);
        assertThat(stalledAtHome(sinceNanos))
                .containsExactly("topic transactional.home", "topic bridge.home", "topic kip-848-member");
    }

    private List<String> stalledAtHome(long sinceNanos) {
        Events events = new Events();
        run.sends.forEach(events::add);
        run.reads.forEach(events::add);
        run.commits.forEach(events::add);
        return TopicProgress.stalled(events, sinceNanos, List.of(SampleRun.HOME));
    }
}
