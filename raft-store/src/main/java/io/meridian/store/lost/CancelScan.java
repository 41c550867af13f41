// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.queue.LostCancels;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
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

    /** A write that has published a message which some cancel names, or whose own cancel could not be traced. */
    private record Candidate(int command, int database, List<Publication.Result> published, List<String> untraced) {}

    // Known in advance, so that the other messages need not be remembered.
    private final Set<MessageId> named = new HashSet<>();
    private final Set<MessageId> traced = new HashSet<>();
    private final Set<MessageId> canceled = new HashSet<>();
    private final List<Candidate> candidates = new ArrayList<>();
    private int next;

    void preview(LostWrite write) {
        idsCanceledBy(write, Optional.empty()).forEach(named::add);
    }

    void add(LostWrite write, Optional<Outcome> outcome) {
        if (named.isEmpty()) {
            return;
        }
        int database = write.database();
        List<Publication.Result> published = outcome.map(Outcome::published).orElse(List.of());
        boolean isNamed = trace(database, published);
        List<MessageId> ids = idsCanceledBy(write, outcome);
        canceled.addAll(ids);
        // Notifications, steps, schedules and callbacks also create messages, and no outcome lists those. Only the
        // replay can tell them from messages that have survived the failover.
        List<String> untraced = ids.stream()
                .filter(id -> !traced.contains(id) && !hasCanceledNothing(outcome))
                .map(MessageId::id)
                .toList();
        if (isNamed || !untraced.isEmpty()) {
            candidates.add(new Candidate(next, database, published, untraced));
        }
        next += write.commands().size();
    }

    private static boolean hasCanceledNothing(Optional<Outcome> outcome) {
        return outcome.map(Outcome::reply).filter(LostCancels::isZeroCount).isPresent();
    }

    /** Returns whether a cancel names one of these messages. */
    private boolean trace(int database, List<Publication.Result> published) {
        boolean isNamed = false;
        for (Publication.Result result : published) {
            for (Receipt receipt : result.receipts()) {
                MessageId id = new MessageId(database, receipt.messageId());
                isNamed |= named.contains(id);
                if (named.contains(id) && !receipt.isDuplicate()) {
                    traced.add(id);
                }
            }
        }
        return isNamed;
    }

    private static List<MessageId> idsCanceledBy(LostWrite write, Optional<Outcome> outcome) {
        List<MessageId> ids = new ArrayList<>();
        List<Transaction.Step> steps = write.content().commands();
        for (int step = 0; step < steps.size(); step++) {
            if (steps.get(step) instanceof Transaction.Queued command
                    && (outcome.isEmpty() || !outcome.get().isRefused(step))) {
                LostCancels.idsCanceledBy(command.args()).forEach(id -> ids.add(new MessageId(write.database(), id)));
            }
        }
        return ids;
    }

    /** Adds the findings. */
    Refusals addTo(Refusals found) {
        List<Refusals.Canceled> all = new ArrayList<>();
        for (Candidate candidate : candidates) {
            List<LostCancels.CancelPublished> cancels = LostCancels.cancelsOf(
                    candidate.published, id -> canceled.contains(new MessageId(candidate.database, id)));
            if (!cancels.isEmpty() || !candidate.untraced.isEmpty()) {
                all.add(new Refusals.Canceled(candidate.command, cancels, candidate.untraced));
            }
        }
        return new Refusals(found.refused(), found.loads(), all, found.commits(), found.unknown(), found.whyUnknown());
    }
}
