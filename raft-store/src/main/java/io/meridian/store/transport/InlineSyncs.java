// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

/**
 * Decides which of a stream's entries are written and synced on the loop that read them, which reads nothing meanwhile
 * (ADR 0093). Confined to that loop.
 */
final class InlineSyncs {
    /** Beyond this, reading the next request during the write gains more than the two wake-ups cost. */
    static final int BYTES_MAX = 64 << 10;
    /** After another group's entries, this many requests go to the logs' own threads, which sync in parallel. */
    static final int SHARED_REQUESTS = 64;

    private String group = "";
    private int sharedRequests;

    /** Call it for each request, in order. */
    boolean allows(AppendEntriesRequest request) {
        if (request.getEntriesCount() == 0) {
            return false;
        }
        if (!request.getGroupId().equals(group)) {
            sharedRequests = group.isEmpty() ? 0 : SHARED_REQUESTS;
            group = request.getGroupId();
        }
        if (sharedRequests > 0) {
            sharedRequests--;
            return false;
        }
        return request.getData().size() <= BYTES_MAX;
    }
}
