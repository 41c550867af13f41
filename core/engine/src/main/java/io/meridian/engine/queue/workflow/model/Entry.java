// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.Bytes;

/**
 * An element of the list that is delivered to a workflow: the payload, a step's result, or the plan for one of several
 * parallel steps.
 *
 * @param messageId of the latest message that delivers the list up to this entry
 * @param dueMillis when that may be delivered, which is later for a sleep
 * @param position how far the run has come after this entry
 */
public record Entry(
        String messageId,
        long createdMillis,
        long dueMillis,
        Step step,
        boolean isPlan,
        Position position,
        Bytes body) {
    /** An upper bound on an entry's JSON without its body. */
    private static final int ENVELOPE_BYTES = 96;

    /**
     * How far a run has come.
     *
     * @param index of the entry, from 0
     * @param lastStep the highest id with a plan or a result
     * @param openSteps how many steps have a plan and no result
     * @param listBytes about how long the list's JSON is
     */
    public record Position(int index, int lastStep, int openSteps, long listBytes) {
        public static Position ofPayload(Bytes payload) {
            return new Position(0, 0, 0, jsonBytesOf(payload));
        }

        /** The position after one more entry. A result for an earlier step than the next one closes a plan. */
        public Position after(Step step, boolean isPlan, Bytes body) {
            int opened = isPlan ? 1 : step.id() <= lastStep ? -1 : 0;
            return new Position(
                    index + 1, Math.max(lastStep, step.id()), openSteps + opened, listBytes + jsonBytesOf(body));
        }

        private static long jsonBytesOf(Bytes body) {
            return ENVELOPE_BYTES + 4 * Math.ceilDiv((long) body.length(), 3);
        }
    }

    public int index() {
        return position.index;
    }

    /** The step that the SDK runs when it receives this entry; 0 if it must still wait for other parallel steps. */
    public int leadsTo() {
        return isPlan ? step.id() : position.openSteps == 0 ? position.lastStep + 1 : 0;
    }

    public Entry deliveredBy(String otherMessageId) {
        return new Entry(otherMessageId, createdMillis, dueMillis, step, isPlan, position, body);
    }
}
