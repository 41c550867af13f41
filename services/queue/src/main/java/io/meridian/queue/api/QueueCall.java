// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.api;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.http.Request;
import io.meridian.time.NodeClock;
import java.util.Optional;

/** An authorized request to one database's queue. */
public interface QueueCall {
    /** The request. Its path starts with /v1 or /v2, wherever the API is mounted, and its query has no token. */
    Request request();

    /** The node's clock, for timeouts and waits. */
    NodeClock clock();

    /**
     * Runs an operation in the database's main group, and waits for its result. A read is linearizable.
     *
     * @throws CommandException for an error, which the caller usually lets pass
     */
    <R> R run(QueueOperation<R> operation);

    /** Says that the handler no longer holds the results of its reads, which count against the node's memory. */
    void releaseResults();

    /** Sets what is added to the error of a later operation, to say what the request has already done. */
    void noteProgress(String progress);

    /** Whether the caller has {@link QueueEndpoint.Right#WRITE}, whatever the endpoint needs. */
    boolean mayWrite();

    QueueLimits limits();

    /** The client's address, as far as trusted proxies have reported it. */
    String callerIp();

    /** Why the database may not send to a valid URL, as far as that is known without resolving a name. */
    Optional<String> refusalOf(String url);

    /** The signing keys for a database that has none yet: the configured ones, or else random ones. */
    SigningKeys initialSigningKeys();

    /** The cluster's agreed wall clock. */
    long nowMillis();
}
