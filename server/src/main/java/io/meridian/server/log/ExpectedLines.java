// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;

/** Suppresses JRaft warnings that need no operator action, or that Meridian reports better itself. */
final class ExpectedLines extends Filter<ILoggingEvent> {
    private static final String LIBRARY = "com.alipay.sofa.jraft.";
    // Filters single messages rather than loggers, because the same loggers also write important warnings.
    private static final List<String> PREFIXES = List.of(
            // A node is unreachable; Meridian's transport logs that once, with the reason.
            "Fail to add a replicator, peer=",
            "Fail to add a learner replicator, peer=",
            "Node {} start the learner replicator failed, peer=",
            "Node {} channel init failed, address=",
            // A leader steps down before its first entry is committed; Meridian logs that, with the reason.
            "Fail to run ConfigurationChangeDone, status:",
            // A leader probes for the end of a follower's log, which is normal Raft catch-up.
            "Node {} reject term_unmatched AppendEntriesRequest from",
            // A vote arrived after the election was decided.
            "Node {} received invalid PreVoteResponse from {}, state not in",
            "Node {} received invalid RequestVoteResponse from {}, state not in",
            // A pre-vote response carries a later term, as at a group's first start.
            "Node {} received invalid PreVoteResponse from {}, term",
            // A log cannot be opened; Meridian logs that once, with the reason.
            "Fail to init logStorage",
            "Node {} initLogStorage failed",
            // A message was in flight when its receiver stopped.
            "ThreadId: {} already destroyed");

    @Override
    public FilterReply decide(ILoggingEvent event) {
        String message = event.getMessage();
        boolean isExpected = message != null
                && event.getLoggerName().startsWith(LIBRARY)
                && PREFIXES.stream().anyMatch(message::startsWith);
        return isExpected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
