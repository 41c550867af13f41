// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Provenance;
import io.meridian.router.common.ReplySink;
import io.meridian.router.route.GroupRoute;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The callbacks of a client whose commands are in an {@link ProposalBuffer}. Confined to the event loop. */
public interface BatchClient {
    /** What is logged with the write that the client is adding; null for nothing. */
    default @Nullable Provenance provenance() {
        return null;
    }

    /**
     * Whether a write is answered only once this node's replica has applied it too, because the client's next
     * connection may read here without a read index.
     */
    default boolean awaitsLocalApply() {
        return true;
    }

    /** Whether the state at this index is older than the client's consistency level allows. */
    boolean hasSeenBeyond(GroupRoute route, long incarnation, long index);

    /** Records where a piggybacked read was answered: inside a log entry, or from the memory of a presumed leader. */
    void recordPiggybackedRead(Reply reply, GroupRoute route, String node, long index, boolean inEntry);

    /** Records a command's run time. */
    void recordTime(Spec command, long nanos, boolean isSample, Supplier<Args> line);

    /** Records that a command was applied, and which node has answered it. */
    void acknowledged(GroupRoute from, String node, long incarnation, long index, boolean isRead);

    /** Records that a command has failed for good. */
    void abandoned(boolean isRead);

    /** Delivers a reply. Must not throw, because the batch's other clients still need theirs. */
    void answer(Spec command, Reply reply, ReplySink sink);
}
