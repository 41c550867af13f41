// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.KeyNeeds;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Sleepers;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.StoreContext;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.Proposal.PendingBatch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Parks a leader's batches until the databases that they need are awake, so that no entry waits for the disk and delays
 * the others. {@link ParkedBatches} decides which later batches wait behind a parked one. Thread-safe.
 */
public final class SleepGate implements Sleepers {
    private final StoreContext context;
    private final CommandTable commands;
    private final ReplicaSleep sleep;
    private final ExpiryWaits expiry;
    private final Batcher batcher;
    private final LongFunction<@Nullable String> refusal;

    private final ParkedBatches parked = new ParkedBatches();
    private final AtomicLong parkedBytes = new AtomicLong();
    // The databases that are waking here, and whose wake the other replicas have been told of.
    private final Set<Integer> announced = ConcurrentHashMap.newKeySet();

    /** @param refusal why a batch of an epoch is rejected now; null if it is not */
    public SleepGate(
            StoreContext context,
            ReplicaSleep sleep,
            ExpiryWaits expiry,
            Batcher batcher,
            LongFunction<@Nullable String> refusal) {
        this.context = context;
        this.commands = context.commands();
        this.sleep = sleep;
        this.expiry = expiry;
        this.batcher = batcher;
        this.refusal = refusal;
    }

    @Override
    public boolean isAsleep(int database) {
        return sleep.stubOf(database) != null;
    }

    @Override
    public void whenAwake(int database, Consumer<Reply.@Nullable Failure> then) {
        var _ = sleep.wake(database).thenAccept(failure -> Callbacks.run(() -> then.accept(failure)));
    }

    @Override
    public boolean mayCountExpired(int database) {
        return expiry.isNeeded(database);
    }

    @Override
    public void whenExpiredAreRemoved(int database, Runnable then) {
        if (!mayCountExpired(database)) {
            then.run();
            return;
        }
        announceWrite(database);
        whenAwake(database, failure -> {
            if (failure == null) {
                expiry.await(database, then);
            } else {
                then.run();
            }
        });
    }

    @Override
    public void announceWrite(int database) {
        if (batcher.isLeading()
                && isAsleep(database)
                && sleep.repair().problemOf(database).isEmpty()
                && announced.add(database)) {
            whenAwake(database, _ -> announced.remove(database));
            // The other replicas wake it meanwhile, and not only once the write has arrived.
            batcher.add(new Section.Wake(database), null);
        }
    }

    /** See {@code Replica.submit}. The calls for one origin must not overlap. */
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        PendingBatch waiting =
                new PendingBatch(batch, completion, context.clock().nanos());
        Set<Integer> needed = sleep.memory().sleepingCount() > 0 && batcher.isLeading()
                ? KeyNeeds.sleepersOf(batch, this::isAsleep, commands)
                : Set.of();
        List<CompletableFuture<?>> before = parked.predecessorsOf(batch);
        if (before.isEmpty() && needed.isEmpty()) {
            batcher.submit(waiting, refusal.apply(batch.epoch()));
        } else if (parkedBytes.get() >= context.tuning().waitingBytesMax()) {
            batcher.submit(waiting, "busy");
        } else {
            park(waiting, needed, CompletableFuture.allOf(before.toArray(CompletableFuture<?>[]::new)));
        }
    }

    private void park(PendingBatch waiting, Set<Integer> needed, CompletableFuture<?> before) {
        CommandBatch batch = waiting.batch;
        // The origin changes both when it sends the batch again.
        int attempt = batch.attempt();
        long epoch = batch.epoch();
        parkedBytes.addAndGet(waiting.bytes);
        Map<Integer, Reply.Failure> failures = new ConcurrentHashMap<>();
        CompletableFuture<?> ready = before;
        for (int database : needed) {
            announceWrite(database);
            ready = ready.thenAcceptBoth(sleep.wake(database), (_, failure) -> {
                if (failure != null) {
                    failures.put(database, failure);
                }
            });
        }
        CompletableFuture<?> passed = ready.thenRun(() -> {
            parkedBytes.addAndGet(-waiting.bytes);
            Callbacks.run(() -> batcher.submit(
                    failures.isEmpty() ? waiting : refusing(waiting, attempt, failures), refusal.apply(epoch)));
        });
        parked.add(batch, attempt, passed);
    }

    /** The batch without the commands whose databases could not wake. Those of other databases still run. */
    private PendingBatch refusing(PendingBatch waiting, int attempt, Map<Integer, Reply.Failure> failures) {
        CommandBatch rest = waiting.batch.refusing(failures, commands);
        rest.attempt(attempt);
        return new PendingBatch(rest, waiting.completion, context.clock().nanos());
    }
}
