// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

/**
 * The counters of all consumer groups of a database.
 *
 * @param fence the token of the only coordinator that may write, or {@link #NO_FENCE}
 * @param writtenMillis when a coordinator last wrote
 */
record GroupTotals(long fence, long writtenMillis, long deletedTopics, int groups, long recordBytes, long offsetBytes) {
    static final long NO_FENCE = -1;
    static final GroupTotals NONE = new GroupTotals(NO_FENCE, 0, 0, 0, 0, 0);

    GroupTotals withFence(long token) {
        return new GroupTotals(token, writtenMillis, deletedTopics, groups, recordBytes, offsetBytes);
    }

    GroupTotals writtenAt(long millis) {
        return new GroupTotals(fence, millis, deletedTopics, groups, recordBytes, offsetBytes);
    }

    GroupTotals plusDeletedTopic() {
        return new GroupTotals(fence, writtenMillis, deletedTopics + 1, groups, recordBytes, offsetBytes);
    }

    GroupTotals plusGroups(int more) {
        return new GroupTotals(fence, writtenMillis, deletedTopics, groups + more, recordBytes, offsetBytes);
    }

    GroupTotals plusRecordBytes(long more) {
        return new GroupTotals(fence, writtenMillis, deletedTopics, groups, recordBytes + more, offsetBytes);
    }

    GroupTotals plusOffsetBytes(long more) {
        return new GroupTotals(fence, writtenMillis, deletedTopics, groups, recordBytes, offsetBytes + more);
    }
}
