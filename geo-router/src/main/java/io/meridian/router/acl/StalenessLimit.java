// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Bounds how long a node that is cut off accepts the credentials that it last knew. There is no bound until one is set.
 * Safe for any thread.
 */
public final class StalenessLimit {
    static final Reply.Failure EXCEEDED = FailureKind.LOADING.failure(
            "this node cannot tell whether the credential is still valid: it has been out of date for longer than"
                    + " timeouts.stale-credentials");

    private static final long UNLIMITED = Long.MAX_VALUE;

    private volatile long millisMax = UNLIMITED;
    private volatile LongSupplier metadataMillis = () -> Long.MAX_VALUE;

    /** Call this before clients connect. */
    public void set(Duration limit) {
        millisMax = limit.toMillis();
    }

    /** Sets the source of the metadata group's staleness on this node. */
    public void attach(LongSupplier metadataStalenessMillis) {
        metadataMillis = metadataStalenessMillis;
    }

    /** Whether the limit is exceeded for what the metadata group revokes: managed databases and API keys. */
    public boolean isExceededByMetadata() {
        return millisMax != UNLIMITED && metadataMillis.getAsLong() > millisMax;
    }

    /** The anonymous database is exempt, because it needs no credential. */
    boolean isExceededBy(DatabaseUsers users) {
        return millisMax != UNLIMITED
                && !users.isOpen()
                && (users.stalenessMillis() > millisMax || (users.database().isManaged() && isExceededByMetadata()));
    }
}
