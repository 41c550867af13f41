// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.queue.LostCancels;
import io.meridian.engine.family.queue.LostOperations;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the lost messages of the queue that a lost cancel names. Pass all writes in order to {@link #preview}, and then
 * again to {@link #add}. Not thread-safe.
 */
final class CancelScan {
    private record MessageId(int database, String id) {}

    /** A command that has published a message which some cancel names. */
    private record Candidate(
            int command, int database, boolean isOperation, List<LostCancels.Published> named, int messages) {}

    // Known in advance, so that the other messages need not be remembered.
    private final Set<MessageId> named = new HashSet<>();
    private final Set<MessageId> canceled = new HashSet<>();
    private final List<Candidate> candidates = new ArrayList<>();
    private int next;

    void preview(LostWrite write) {
        write.commands().forEach(command -> addIds(write, command.args(), named));
    }

    private static void addIds(LostWrite write, Args line, Set<MessageId> to) {
        LostCancels.idsCanceledBy(line).forEach(id -> to.add(new MessageId(write.database(), id)));
    }

    void add(LostWrite write, Optional<Outcome> outcome) {
        if (named.isEmpty()) {
            return;
        }
        List<Transaction.Step> steps = write.content().commands();
        for (int step = 0; step < steps.size(); step++) {
            if (steps.get(step) instanceof Transaction.Queued command) {
                if (outcome.isEmpty() || !outcome.get().isRefused(step)) {
                    addIds(write, command.args(), canceled);
                }
                if (outcome.isPresent()) {
                    addPublished(
                            write, command.args(), replyOf(write, outcome.get().reply(), step));
                }
                next++;
            }
        }
    }

    private static Reply replyOf(LostWrite write, Reply whole, int step) {
        return write.isTransaction()
                        && whole instanceof Reply.Array all
                        && step < all.items().size()
                ? all.items().get(step)
                : whole;
    }

    private void addPublished(LostWrite write, Args line, Reply reply) {
        List<LostCancels.Published> all = LostCancels.publishedBy(line, reply);
        List<LostCancels.Published> own = among(named, write.database(), all);
        if (!own.isEmpty()) {
            candidates.add(new Candidate(next, write.database(), LostOperations.isOperation(line), own, all.size()));
        }
    }

    private static List<LostCancels.Published> among(
            Set<MessageId> ids, int database, List<LostCancels.Published> messages) {
        return messages.stream()
                .filter(message -> ids.contains(new MessageId(database, message.id())))
                .toList();
    }

    /** Adds the findings. A QUEUE.PUBLISH counts as refused if all its messages are canceled. */
    Refusals addTo(Refusals found) {
        List<Refusals.Canceled> batches = new ArrayList<>();
        for (Candidate candidate : candidates) {
            List<LostCancels.Place> places = among(canceled, candidate.database, candidate.named).stream()
                    .map(LostCancels.Published::place)
                    .toList();
            if (candidate.isOperation && !places.isEmpty()) {
                batches.add(new Refusals.Canceled(candidate.command, places));
            } else if (places.size() == candidate.messages) {
                found.refused().set(candidate.command);
            }
        }
        return new Refusals(found.refused(), found.loads(), batches, found.unknown(), found.whyUnknown());
    }
}
