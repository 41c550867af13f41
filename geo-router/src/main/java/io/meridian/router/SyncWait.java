// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.Reply;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Waits until this node's replicas have applied all that a session has seen (MERIDIAN SYNC). For the lane's thread. */
final class SyncWait implements Waits.Wait {
    private final Router router;
    private final Lane lane;
    private final Floors floors;
    private final CompletableFuture<Reply> later = new CompletableFuture<>();
    private @Nullable AppliedWait wait;

    SyncWait(Router router, Lane lane, Floors floors) {
        this.router = router;
        this.lane = lane;
        this.floors = floors;
    }

    /** OK once fresh, else an error when the time is over; 0 waits as long as a request may. */
    CompletionStage<Reply> within(long timeoutMillis) {
        long timeout = timeoutMillis > 0 ? timeoutMillis : router.requestTimeoutMillis();
        awaitNext(router.routes().iterator(), timeout, router.nanos() + TimeUnit.MILLISECONDS.toNanos(timeout));
        return later;
    }

    /** Waits for one group after the other: what is applied stays applied. */
    private void awaitNext(Iterator<GroupRoute> routes, long timeoutMillis, long deadlineNanos) {
        while (routes.hasNext()) {
            GroupRoute route = routes.next();
            long floor = floors.ofAll(route);
            if (!route.hasApplied(floor)) {
                long leftMillis = Math.max(0, (deadlineNanos - router.nanos()) / 1_000_000);
                Reply notFresh = new Reply.Failure("ERR not fresh after " + timeoutMillis + " ms");
                wait = new AppliedWait(
                                lane, route, floor, leftMillis, () -> awaitNext(routes, timeoutMillis, deadlineNanos))
                        .orElse(() -> later.complete(notFresh));
                return;
            }
        }
        later.complete(Reply.OK);
    }

    @Override
    public void cancel() {
        if (wait != null) {
            wait.cancel();
        }
    }

    @Override
    public void cutShort() {
        cancel();
        later.complete(new Reply.Failure("ERR not fresh yet, and this node is stopping"));
    }
}
