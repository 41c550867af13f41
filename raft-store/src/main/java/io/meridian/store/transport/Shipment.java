// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;

/**
 * An AppendEntries for a far learner, in memory of its own: JRaft uses that of its requests again.
 *
 * @param replica a number that no other replica of this process has; 0 where the request has no entries
 * @param head the request without the bytes of its entries
 * @param data these bytes, one entry behind the other
 */
record Shipment(long replica, AppendEntriesRequest head, ByteString data) {
    /** Names one entry. A leader never replaces an entry during its term, so equal names mean equal bytes. */
    record EntryName(long replica, long leaderTerm, long index) {
        /** Whether it is of a later term than another entry of the same replica, or later in the same. */
        boolean isBeyond(EntryName other) {
            return leaderTerm == other.leaderTerm ? index > other.index : leaderTerm > other.leaderTerm;
        }
    }

    static Shipment of(long replica, AppendEntriesRequest request) {
        ByteString data = request.getData();
        return data.isEmpty()
                ? new Shipment(replica, request, data)
                : new Shipment(
                        replica,
                        request.toBuilder().setData(ByteString.EMPTY).build(),
                        ByteString.copyFrom(data.asReadOnlyByteBuffer()));
    }

    /** @param position among this request's entries, from 0 */
    EntryName nameOf(int position) {
        return new EntryName(replica, head.getTerm(), head.getPrevLogIndex() + 1 + position);
    }

    /** Whether it brings entries, and with them the learner has all that is committed. */
    boolean bringsNewest() {
        return head.getEntriesCount() > 0
                && head.getPrevLogIndex() + head.getEntriesCount() >= head.getCommittedIndex();
    }
}
