// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.router.common.Loop;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.route.CatchUp;
import io.meridian.router.route.FailoverSafety;
import io.meridian.router.route.UserCopies;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the reply to a revocation until its database's groups and the region's nodes have it, and no failover could
 * undo it. Confined to the event loop.
 */
final class RevocationWait implements SessionWaits.Wait {
    private final Loop loop;
    private final SessionWaits waits;
    private final FailoverSafety safety;
    private final CompletableFuture<Optional<String>> copies;
    private final CompletableFuture<Void> spread;
    private final Consumer<Optional<Reply.Failure>> then;
    private @Nullable Future<?> timer;
    private boolean isDone;

    /**
     * @param copies see {@link UserCopies#start}
     * @param neighbours see {@link CatchUp#inRegion}
     * @param then runs once, also if the client disconnects, with the error for a revocation that is not yet safe
     */
    RevocationWait(
            Loop loop,
            SessionWaits waits,
            FailoverSafety safety,
            CompletableFuture<Optional<String>> copies,
            CompletableFuture<Void> neighbours,
            Consumer<Optional<Reply.Failure>> then) {
        this.loop = loop;
        this.waits = waits;
        this.safety = safety;
        this.copies = copies;
        this.spread = CompletableFuture.allOf(copies, neighbours);
        this.then = then;
    }

    /** @param timeoutMillis 0 to decide without asking any replica */
    void start(long timeoutMillis) {
        if (timeoutMillis == 0 || (safety.isDecided() && spread.isDone())) {
            finish();
            return;
        }
        waits.add(this);
        timer = loop.scheduleCancellable(this::finish, timeoutMillis);
        if (safety.isDecided()) {
            finishOnceSpread();
        } else {
            ask(Duration.ofMillis(timeoutMillis));
        }
    }

    private void ask(Duration timeout) {
        if (isDone) {
            return;
        }
        var _ = safety.ask(timeout)
                .thenRun(() -> loop.run(() -> {
                    if (safety.isDecided()) {
                        finishOnceSpread();
                    } else {
                        loop.schedule(() -> ask(timeout), FailoverSafety.RETRY_MILLIS);
                    }
                }));
    }

    private void finishOnceSpread() {
        if (spread.isDone()) {
            finish();
        } else {
            var _ = spread.whenComplete((_, _) -> loop.run(this::finish));
        }
    }

    private Optional<String> riskOfCopies() {
        return copies.state() == Future.State.SUCCESS
                ? copies.resultNow()
                : Optional.of(UserCopies.incomplete("not all groups have answered"));
    }

    private void finish() {
        if (isDone) {
            return;
        }
        isDone = true;
        if (timer != null) {
            timer.cancel(false);
        }
        waits.remove(this);
        then.accept(safety.risk().or(this::riskOfCopies).map(FailureKind.UNKNOWN::failure));
    }

    @Override
    public void cancel() {
        finish();
    }

    @Override
    public void abort() {
        finish();
    }
}
