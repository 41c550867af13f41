// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.report.ScriptReport;
import io.meridian.router.Router;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.lost.LostWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends lost writes to the groups' leaders and waits for the replies. Not thread-safe. */
final class BatchSender {
    private static final long RETRY_MILLIS = 100;
    private static final Reply.Failure ABORTED_FOR_MEMORY = Errors.execAborted(Errors.OUT_OF_MEMORY.line());

    private final Router router;
    private final InternalProposer proposer;
    private final boolean skipsRefused;

    /**
     * @param skipsRefused whether a write that is rejected for lack of memory counts as failed instead of stopping
     *     the replay
     */
    BatchSender(Router router, boolean skipsRefused) {
        this.router = router;
        this.proposer = router.newProposer();
        this.skipsRefused = skipsRefused;
    }

    /**
     * Applies the first of these writes, and as many of the following ones as fit into its batch.
     *
     * @param writes all of one database
     * @return the replies of the leading writes that are done; at least one
     */
    List<Reply> send(List<LostWrite> writes) throws ReplayStoppedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(router.requestTimeoutMillis());
        try {
            while (true) {
                List<Reply> replies = sendOnce(writes);
                int done = 0;
                while (done < replies.size() && refusalIn(replies.get(done)).isEmpty()) {
                    done++;
                }
                if (done > 0) {
                    return replies.subList(0, done);
                }
                Reply.Failure refusal = refusalIn(replies.getFirst()).orElseThrow();
                if (isForMemory(refusal) || System.nanoTime() - deadline >= 0) {
                    if (skipsRefused) {
                        return List.of(refusal);
                    }
                    throw new ReplayStoppedException("a write was refused: " + refusal.line());
                }
                Thread.sleep(RETRY_MILLIS); // polls: the group signals neither a finished move nor a refilled budget
            }
        } catch (TimeoutException unanswered) {
            throw new ReplayStoppedException(String.valueOf(unanswered.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ReplayStoppedException("the node is stopping");
        }
    }

    private List<Reply> sendOnce(List<LostWrite> writes)
            throws InterruptedException, TimeoutException, ReplayStoppedException {
        int database = writes.getFirst().database();
        Layout layout = router.layouts()
                .now(router.catalog()
                        .find(database)
                        .orElseThrow(() -> new ReplayStoppedException("database " + database + " has been deleted")));
        long memoryBytesMax = router.host().memoryBytesMax(database);
        ReplayBatch batch = new ReplayBatch();
        for (LostWrite write : writes) {
            try {
                if (!batch.add(RoutedWrite.of(write, layout, router.commands(), memoryBytesMax))) {
                    break;
                }
            } catch (CommandException cannotRun) {
                if (batch.size() == 0) {
                    return List.of(cannotRun.reply());
                }
                break;
            }
        }
        List<Reply> replies = new ArrayList<>();
        for (String group : batch.groups()) {
            replies.addAll(proposer.run(group, commands -> batch.fill(commands, group, database)));
        }
        replies.replaceAll(ScriptReport::removedFrom);
        if (replies.size() == batch.size()) {
            return replies;
        }
        // One write that spans several groups is done when all have applied it.
        return List.of(replies.stream()
                .filter(reply -> refusalIn(reply).isPresent())
                .findFirst()
                .or(() -> replies.stream()
                        .filter(reply -> errorIn(reply).isPresent())
                        .findFirst())
                .orElse(replies.getFirst()));
    }

    /** The error of a write that changed nothing and may succeed later. */
    private static Optional<Reply.Failure> refusalIn(Reply reply) {
        boolean hasRunNothing =
                !(reply instanceof Reply.Array all) || all.items().stream().allMatch(Reply.Failure.class::isInstance);
        return errorIn(reply)
                .filter(failure -> hasRunNothing
                        && (isForMemory(failure)
                                || failure.kind() == FailureKind.BUSY
                                || failure.kind() == FailureKind.TRYAGAIN));
    }

    private static boolean isForMemory(Reply.Failure failure) {
        return failure.kind() == FailureKind.OOM || failure.equals(ABORTED_FOR_MEMORY);
    }

    /** The first error in a transaction's reply. A reply that was too long to keep is not an error. */
    static Optional<Reply.Failure> errorIn(Reply reply) {
        List<Reply> parts = reply instanceof Reply.Array all ? all.items() : List.of(reply);
        return parts.stream()
                .filter(Reply.Failure.class::isInstance)
                .map(Reply.Failure.class::cast)
                .filter(failure -> failure.kind() != FailureKind.APPLIED)
                .findFirst();
    }
}
