// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica.ReadCompletion;
import io.meridian.engine.entry.Replica.ReadPosition;
import io.meridian.engine.family.AllCommands;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One origin: numbers its batches, and can resend them as a router would. Not thread-safe. */
public final class TestClient {
    private static long origins = System.nanoTime();

    private final long origin = nextOrigin();
    private final CommandTable commands;
    private long sequence;
    private @Nullable CommandBatch last;

    public TestClient() {
        this(AllCommands.TABLE);
    }

    /** A client on a node that runs another version. */
    public TestClient(CommandTable commands) {
        this.commands = commands;
    }

    private static synchronized long nextOrigin() {
        return ++origins;
    }

    /** The outcome of a batch. */
    public sealed interface Result {
        record Applied(List<Reply> replies, long index, boolean isRepetition) implements Result {}

        record Failed(CommandBatch.Outcome outcome, String reason) implements Result {}
    }

    /** A read failed. */
    static final class ReadFailed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ReadFailed(String reason) {
            super(reason);
        }
    }

    /** Builds the next batch from command lines; reads are piggybacked. */
    public CommandBatch batch(String... lines) {
        return batch(
                List.of(lines).stream().map(line -> Args.of(line.split(" "))).toList());
    }

    public CommandBatch batch(List<Args> lines) {
        CommandBatch batch = new CommandBatch(origin, ++sequence);
        // Starts a new attempt as nodes do, because a leader that has refused an attempt accepts nothing more from it.
        batch.attempt(last == null ? 0 : last.attempt());
        last = batch;
        batch.ackedBelow(1);
        for (Args args : lines) {
            switch (commands.require(args)) {
                case Command.Read read -> batch.read(0, 0, read.parser().parse(args));
                case Command.Write write -> {
                    var _ = write.parser().parse(args);
                    batch.write(0, 0, write.spec(), args);
                }
                case Command.Local _ -> throw new IllegalArgumentException(args.toString());
            }
        }
        return batch;
    }

    /** Submits a batch as a node that knows the replica's epoch, or a later one. */
    static CompletableFuture<Result> submit(Replica replica, CommandBatch batch) {
        batch.epoch(Math.max(batch.epoch(), replica.epoch()));
        return submitUnchanged(replica, batch);
    }

    static CompletableFuture<Result> submitUnchanged(Replica replica, CommandBatch batch) {
        CompletableFuture<Result> fate = new CompletableFuture<>();
        replica.submit(batch, new CommandBatch.Completion() {
            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {
                fate.complete(new Result.Applied(List.of(replies), index, isRepetition));
            }

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                fate.complete(new Result.Failed(outcome, reason));
            }
        });
        return fate;
    }

    public CompletableFuture<Result> send(Replica replica, String... lines) {
        return submit(replica, batch(lines));
    }

    /** Sends to the current leader until the batch is applied; each retry is a new attempt. */
    public Result.Applied run(StoreCluster cluster, String... lines) {
        return untilApplied(cluster::leader, batch(lines));
    }

    public static Result.Applied untilApplied(Supplier<Replica> leader, CommandBatch batch) {
        Result.Applied[] applied = new Result.Applied[1];
        Await.until("a batch is applied", () -> {
            if (get(submit(leader.get(), batch)) instanceof Result.Applied done) {
                applied[0] = done;
                return true;
            }
            batch.attempt(batch.attempt() + 1);
            return false;
        });
        return applied[0];
    }

    static Query query(String line) {
        Args args = Args.of(line.split(" "));
        return switch (AllCommands.TABLE.require(args)) {
            case Command.Read read -> read.parser().parse(args);
            default -> throw new IllegalArgumentException(line);
        };
    }

    public static Reply read(Replica replica, String line) {
        return replica.read(0, 0, query(line));
    }

    static CompletableFuture<Reply> readLinearizable(Replica replica, String line) {
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        replica.readLinearizable(0, 0, query(line), Runnable::run, new ReadCompletion() {
            @Override
            public void done(Reply reply, ReadPosition shown) {
                answer.complete(reply);
            }

            @Override
            public void failed(String reason) {
                answer.completeExceptionally(new ReadFailed(reason));
            }
        });
        return answer;
    }

    /** A linearizable read, retried across leader changes as a router does. */
    public static Reply newest(Replica replica, String line) {
        Reply[] answer = new Reply[1];
        Await.until("a leader answers", () -> {
            try {
                answer[0] = get(readLinearizable(replica, line));
                return true;
            } catch (ReadFailed noLeader) {
                return false;
            }
        });
        return answer[0];
    }

    public static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get(90, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        } catch (InterruptedException | TimeoutException late) {
            throw new AssertionError("no answer", late);
        }
    }
}
