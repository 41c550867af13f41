// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The part of a stored message that changes.
 *
 * @param dueMillis when the next attempt may start
 * @param ticket its place in its lane while it is ready
 * @param claimToken the fencing token of its claim while it is active
 * @param holder the id of the lease under which it is being sent
 * @param retried how many attempts have failed and been followed by a retry
 * @param interruptions how often its holder's lease has expired since its last complete attempt
 * @param pendingCallbacks how many unfinished messages have this one as their parent
 * @param deadMillis when it became a dead letter, while it is one
 */
public record Progress(
        Stage stage,
        long dueMillis,
        long ticket,
        long claimToken,
        long holder,
        int retried,
        int interruptions,
        boolean isCancelRequested,
        int pendingCallbacks,
        long deadMillis,
        History history) {
    /** What a message is waiting for, or how it has ended. */
    public enum Stage {
        /** For its turn in a FIFO queue. */
        QUEUED,
        /** For its delay, or for a retry. */
        DELAYED,
        /** For capacity in its lane. */
        READY,
        /** For the response. */
        ACTIVE,
        DELIVERED,
        FAILED,
        CANCELED;

        public boolean isFinal() {
            return switch (this) {
                case QUEUED, DELAYED, READY, ACTIVE -> false;
                case DELIVERED, FAILED, CANCELED -> true;
            };
        }
    }

    /** The number of a message's newest event, and the size of all of them. */
    public record History(long lastEvent, long bytes) {}

    public static Progress initial(long dueMillis) {
        return new Progress(Stage.QUEUED, dueMillis, 0, 0, 0, 0, 0, false, 0, 0, new History(0, 0));
    }

    public Progress at(Stage next) {
        return at(next, 0, 0, 0);
    }

    public Progress ready(long laneTicket) {
        return at(Stage.READY, laneTicket, 0, 0);
    }

    public Progress active(long token, long dispatcher) {
        return at(Stage.ACTIVE, 0, token, dispatcher);
    }

    private Progress at(Stage next, long newTicket, long newToken, long newHolder) {
        return new Progress(
                next,
                dueMillis,
                newTicket,
                newToken,
                newHolder,
                retried,
                interruptions,
                isCancelRequested,
                pendingCallbacks,
                deadMillis,
                history);
    }

    public Progress withDue(long millis) {
        return withAttempts(millis, retried, interruptions);
    }

    public Progress withAttempts(long millis, int retries, int interrupted) {
        return new Progress(
                stage,
                millis,
                ticket,
                claimToken,
                holder,
                retries,
                interrupted,
                isCancelRequested,
                pendingCallbacks,
                deadMillis,
                history);
    }

    public Progress withCancelRequested() {
        return new Progress(
                stage,
                dueMillis,
                ticket,
                claimToken,
                holder,
                retried,
                interruptions,
                true,
                pendingCallbacks,
                deadMillis,
                history);
    }

    public Progress plusCallbacks(int more) {
        return new Progress(
                stage,
                dueMillis,
                ticket,
                claimToken,
                holder,
                retried,
                interruptions,
                isCancelRequested,
                pendingCallbacks + more,
                deadMillis,
                history);
    }

    public Progress withDeadMillis(long millis) {
        return new Progress(
                stage,
                dueMillis,
                ticket,
                claimToken,
                holder,
                retried,
                interruptions,
                isCancelRequested,
                pendingCallbacks,
                millis,
                history);
    }

    public Progress withHistory(History longer) {
        return new Progress(
                stage,
                dueMillis,
                ticket,
                claimToken,
                holder,
                retried,
                interruptions,
                isCancelRequested,
                pendingCallbacks,
                deadMillis,
                longer);
    }
}
