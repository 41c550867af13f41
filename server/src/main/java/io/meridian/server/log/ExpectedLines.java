// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;

/** Leaves out warnings of JRaft that come with every start and every failover and need no action by an operator. */
final class ExpectedLines extends Filter<ILoggingEvent> {
    private static final String LIBRARY = "com.alipay.sofa.jraft.";
    // Single messages are left out, not whole loggers, because these also write what an operator must know.
    private static final List<String> BEGINNINGS = List.of(
            // A node cannot be reached: Meridian's transport says so once, with the reason.
            "Fail to add a replicator, peer=",
            "Fail to add a learner replicator, peer=",
            "Node {} channel init failed, address=",
            // A leader finds out where a replica's log ends, to bring it up to date, as Raft has it.
            "Node {} reject term_unmatched AppendEntriesRequest from",
            // A vote arrived after the election was decided.
            "Node {} received invalid PreVoteResponse from {}, state not in",
            "Node {} received invalid RequestVoteResponse from {}, state not in",
            // A voter that asks whether it could be elected hears of a later term, as on a group's first start.
            "Node {} received invalid PreVoteResponse from {}, term",
            // A message was under way when its receiver stopped.
            "ThreadId: {} already destroyed");

    @Override
    public FilterReply decide(ILoggingEvent event) {
        String message = event.getMessage();
        boolean isExpected = message != null
                && event.getLoggerName().startsWith(LIBRARY)
                && BEGINNINGS.stream().anyMatch(message::startsWith);
        return isExpected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
