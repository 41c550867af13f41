// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Spec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.report.ScriptReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Records which commands of one batch were rejected; see {@link EntryCursor#applyNextWithOutcomes}. */
public final class WriteOutcomes {
    /**
     * The outcome of one command or transaction.
     *
     * @param hasPartialFailure whether a script in it failed after writing, which keeps those writes
     * @param hasBarrier whether a script or transaction in it ran a command such as FLUSHALL
     * @param published what it has published to the queue, in order
     */
    public record Outcome(
            Reply reply, boolean hasPartialFailure, boolean hasBarrier, List<Publication.Result> published) {
        /** Whether a single command certainly changed no key. */
        public boolean isRefused() {
            return isRefusal(reply);
        }

        /** The same for one step of a transaction. A null reply means that a watched key had changed. */
        public boolean isRefused(int step) {
            return reply instanceof Reply.Array all
                    ? step < all.items().size() && isRefusal(all.items().get(step))
                    : reply instanceof Reply.NilArray || isRefusal(reply);
        }

        private boolean isRefusal(Reply one) {
            return !hasPartialFailure && isFailure(one);
        }
    }

    private final List<Outcome> outcomes = new ArrayList<>();
    private long succeeded;
    private boolean hasPartialFailure;
    private boolean hasBarrier;

    WriteOutcomes() {}

    /** Runs a write, which may run nested writes. */
    Reply observe(Supplier<Reply> write) {
        long before = succeeded;
        Reply reply = write.get();
        if (isFailure(ScriptReport.removedFrom(reply))) {
            hasPartialFailure |= succeeded != before;
        } else {
            succeeded++;
        }
        return reply;
    }

    /** Records a write of a script or transaction. */
    void ranNested(Spec spec, Reply reply) {
        hasBarrier |= spec.isClientBarrier() && !isFailure(reply);
    }

    /** Records that all writes of the item have been undone. */
    void rolledBack() {
        hasPartialFailure = false;
        hasBarrier = false;
    }

    void endItem(Reply reply, List<Publication.Result> published) {
        outcomes.add(
                new Outcome(ScriptReport.removedFrom(reply), hasPartialFailure, hasBarrier, List.copyOf(published)));
        hasPartialFailure = false;
        hasBarrier = false;
    }

    List<Outcome> all() {
        return outcomes;
    }

    private static boolean isFailure(Reply reply) {
        return reply instanceof Reply.Failure failure && !failure.kind().mayBeApplied();
    }
}
