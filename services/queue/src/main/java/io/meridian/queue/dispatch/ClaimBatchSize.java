// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.Threshold;
import io.meridian.engine.queue.Sync;

/**
 * How much one database's next {@link Sync} may claim. The capacity is reserved beforehand, so that every claim can be
 * sent at once. A database asks for little until it has shown that it needs more, because many may be due together.
 */
final class ClaimBatchSize {
    private static final int REQUESTS_MIN = 16;
    private static final Threshold REQUESTS_MAX = new Threshold("claims per write", 256, 2);
    private static final long BYTES_MIN = 64 << 10;
    private static final long BYTES_MAX = 16 << 20;
    private static final int GROWTH = 4;

    private final Capacity.Share share;
    private int requests = Math.min(REQUESTS_MIN, REQUESTS_MAX.get());
    private long bytes = BYTES_MIN;

    /** The size of the next message, if it has not fitted the last grant. */
    private long neededBytes;

    /** Capacity that is reserved for one Sync. */
    record Grant(int requests, long bytes) {
        static final Grant NONE = new Grant(0, 0);
    }

    ClaimBatchSize(Capacity.Share share) {
        this.share = share;
    }

    boolean hasRequest() {
        return share.freeRequests() > 0;
    }

    /** Whether there is capacity for the next message. */
    boolean hasCapacity() {
        return hasRequest() && share.freeBytes(neededBytes) >= neededBytes;
    }

    /** Takes or gives up a place among the databases that wait for bytes. */
    void awaitBytes(boolean wantsToClaim) {
        share.awaitBytes(wantsToClaim && hasRequest() ? neededBytes : 0);
    }

    Grant reserve() {
        Grant grant = new Grant(
                Math.min(requests, share.freeRequests()),
                Math.min(Math.max(bytes, neededBytes), share.freeBytes(neededBytes)));
        share.acquire(grant.requests, grant.bytes);
        return grant;
    }

    void release(Grant grant) {
        share.release(grant.requests, grant.bytes);
    }

    /** Asks for more next time if a Sync has used all of its grant. */
    void adapt(Grant grant, Sync.Result result) {
        if (result.claims().size() == grant.requests) {
            requests = Math.min(REQUESTS_MAX.get(), requests * GROWTH);
        }
        neededBytes = result.neededBytes();
        if (neededBytes > 0) {
            bytes = Math.min(BYTES_MAX, bytes * GROWTH);
        }
    }
}
