// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.notify.Effects;
import io.meridian.router.testing.NoVisibility;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Answers every write with OK and every read with a fixed reply, and records the batches that it receives. */
final class FakeReplica implements Replica {
    final List<CommandBatch> submitted = new CopyOnWriteArrayList<>();
    final AtomicInteger reads = new AtomicInteger();
    volatile boolean leading = true;
    /** Whether batches are never answered. */
    volatile boolean mute;
    /** Whether batches get a malformed answer without replies. */
    volatile boolean isMalformed;
    /** Whether reads throw, as they would after a bug. */
    volatile boolean broken;
    /** The reason for rejecting writes; empty to accept them. */
    volatile String noWrites = "";
    /** Whether waits for an unapplied index time out. */
    volatile boolean behind;
    /** The thread that the last read ran on. */
    volatile String reader = "";

    private volatile Reply reply = Reply.OK;
    private volatile boolean isSynced = true;

    /** Answers all later reads with a value of this size. */
    void valueOf(int bytes) {
        answer(new Reply.Bulk(Bytes.of(new byte[bytes])));
    }

    /** Answers all later reads with this reply. */
    void answer(Reply with) {
        reply = with;
    }

    /** Waits until this many batches have been submitted. */
    void awaitSubmitted(int count) {
        Await.until(
                () -> count + " batches, of which " + submitted.size() + " arrived", () -> submitted.size() >= count);
    }

    @Override
    public String group() {
        return "us/0";
    }

    @Override
    public boolean isLeader() {
        return leading;
    }

    @Override
    public boolean isServing() {
        return true;
    }

    @Override
    public Optional<String> leader() {
        return Optional.of("us-1");
    }

    @Override
    public int featureLevel() {
        return FeatureLevels.BASE;
    }

    @Override
    public List<String> nodesBelowLevel(int level) {
        return List.of();
    }

    @Override
    public long incarnation() {
        return 7;
    }

    /** Sets whether the applied entries are synced to disk. */
    void synced(boolean is) {
        isSynced = is;
    }

    /** It lacks records of database 7 alone. */
    @Override
    public boolean hasRecords(int database) {
        return database != 7;
    }

    @Override
    public boolean isOnDisk(long index) {
        return isSynced && index <= appliedIndex();
    }

    @Override
    public long appliedIndex() {
        return submitted.size();
    }

    @Override
    public long visibleIndex() {
        return submitted.size();
    }

    @Override
    public long stalenessMillis() {
        return 0;
    }

    @Override
    public Reply read(int database, int number, Query query) {
        reads.incrementAndGet();
        reader = Thread.currentThread().getName();
        if (broken) {
            throw new IllegalStateException("a fault");
        }
        return reply;
    }

    @Override
    public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
        if (index <= appliedIndex()) {
            action.accept(true);
        } else {
            Thread.ofPlatform().name("applier").start(() -> action.accept(!behind));
        }
        return () -> {};
    }

    @Override
    public void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest) {}

    @Override
    public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
        throw new IllegalStateException("nobody waits here");
    }

    @Override
    public Visibility visibility() {
        return new NoVisibility();
    }

    @Override
    public void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion) {
        reader.execute(() -> completion.done(read(database, number, query), readPosition(0, appliedIndex(), 0)));
    }

    @Override
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        boolean isDuplicate = submitted.stream().anyMatch(earlier -> earlier.sequence() == batch.sequence());
        submitted.add(batch);
        if (mute) {
            return;
        }
        if (isMalformed) {
            completion.applied(new Reply[0], incarnation(), submitted.size(), false);
            return;
        }
        String unfit = batch.rejection();
        if (unfit != null) {
            completion.failed(CommandBatch.Outcome.TAKES_NO_WRITES, unfit);
        } else if (!noWrites.isEmpty()) {
            completion.failed(CommandBatch.Outcome.TAKES_NO_WRITES, noWrites);
        } else if (leading) {
            completion.applied(
                    batch.items().stream()
                            .map(item -> item.query() == null ? Reply.OK : reply)
                            .toArray(Reply[]::new),
                    incarnation(),
                    submitted.size(),
                    isDuplicate);
        } else {
            completion.failed(CommandBatch.Outcome.NOT_APPLIED, "not the leader");
        }
    }

    @Override
    public void onLeaderChange(Runnable listener) {}
}
