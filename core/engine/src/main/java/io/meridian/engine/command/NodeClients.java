// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The clients of one database that are connected to this node. Thread-safe. */
public interface NodeClients {
    /** All clients, in no particular order. */
    Collection<? extends Session> all();

    Optional<? extends Session> find(long id);

    /** Closes a client's connection; returns false if it is already gone. */
    boolean kill(long id);

    /** Completes when the writes that killed clients had in flight are done. */
    default CompletableFuture<Void> whenKilledAreDrained() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * CLIENT UNBLOCK: releases a blocked client; returns false if it is not blocked.
     *
     * @param withError whether its command fails with an error instead of timing out
     */
    boolean unblock(long id, boolean withError);
}
