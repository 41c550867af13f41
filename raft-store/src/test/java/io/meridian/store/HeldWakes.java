// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.testkit.Await;
import java.util.concurrent.CompletableFuture;

/** Occupies all threads with which a node wakes databases, so that no wake ends until this is closed. */
final class HeldWakes implements AutoCloseable {
    private static final int THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    private HeldWakes() {}

    /** Takes the threads by waking a database that has keys, and leaves that database asleep. */
    static HeldWakes of(Replica replica, int database) {
        HeldWakes wakes = new HeldWakes();
        Thread caller = Thread.currentThread();
        for (int held = 0; held < THREADS; ) {
            sleep(replica, database);
            CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
            replica.sleepers().whenAwake(database, _ -> {
                boolean isWaker = !Thread.currentThread().equals(caller);
                isHeld.complete(isWaker);
                if (isWaker) {
                    wakes.closed.join();
                }
            });
            held += isHeld.join() ? 1 : 0;
        }
        sleep(replica, database);
        return wakes;
    }

    private static void sleep(Replica replica, int database) {
        Await.until("the database sleeps", () -> replica.sleep().sleep(database).isEmpty());
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
