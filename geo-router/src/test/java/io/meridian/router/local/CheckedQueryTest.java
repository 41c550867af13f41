// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Environment;
import io.meridian.router.testing.EngineReplica;
import io.meridian.time.NodeClock;
import org.junit.jupiter.api.Test;

final class CheckedQueryTest {
    /** A replica lets only a short query read the clock lazily, because writes may wait for a long one. */
    @Test
    void onlyAnAbortableQueryReportsItselfAsShort() {
        CheckedQuery checked = new CheckedQuery(Environment.of(NodeClock.ofSystem()));
        Query reportsIsShort = _ -> new Reply.Truth(checked.isShort());
        try (EngineReplica replica = new EngineReplica("us/0", "us-1")) {
            assertThat(checked.runShort(replica, 0, 0, reportsIsShort, Consistency.EVENTUAL))
                    .isEqualTo(new Reply.Truth(true));
            assertThat(checked.run(replica, 0, 0, reportsIsShort, Consistency.EVENTUAL))
                    .isEqualTo(new Reply.Truth(false));
        }
    }
}
