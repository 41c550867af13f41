// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.DeadLetterOperations;
import io.meridian.engine.queue.inspect.DeadLetterOperations.Retry;
import io.meridian.engine.queue.inspect.DeadLetterOperations.RetryDeadLetters;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.options.MessageOptions;
import io.meridian.queue.paging.Bulk;
import io.meridian.queue.paging.Page;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Replaces dead letters by new messages for one request, whose option headers override those of the messages. */
final class Redelivery {
    private final QueueCall call;
    private final MessageOptions options;
    private final Bulk bulk;
    private final Map<String, String> messageIdByLetter = new LinkedHashMap<>();

    /** The new messages, and the rest of the list if it has more matches. */
    record Result(List<String> messageIds, Optional<Cursor> rest) {}

    Redelivery(QueueCall call) {
        this.call = call;
        this.options = MessageOptions.of(call.request());
        this.bulk = new Bulk(call, "dead letters were retried");
    }

    Result ofMatching(Filter filter, Cursor start, int count) {
        Optional<Cursor> rest =
                bulk.forEachPage(Page.ofMessages(filter, 0), start, count, matches -> retry(matches, List.of()));
        return new Result(List.copyOf(messageIdByLetter.values()), rest);
    }

    /** Retries letters in the order of their failure, and returns the new messages in the order of the ids. */
    List<String> ofNamed(List<String> ids) {
        Filter filter = Filter.ALL.and(Filter.Field.DEAD_LETTER_ID, ids);
        var _ = bulk.forEachPage(
                Page.ofMessages(filter, 0),
                Cursor.start(Listing.DEAD_LETTERS, true),
                ids.size(),
                matches -> retry(matches, ids));
        List<String> messageIds = new ArrayList<>();
        for (String id : ids) {
            String messageId = messageIdByLetter.get(id);
            if (messageId == null) {
                // If any were retried, another request has removed this one since the first step.
                throw DeadLetterOperations.notFound(id);
            }
            messageIds.add(messageId);
        }
        return messageIds;
    }

    /** @param required letters that must all exist when the first one is retried */
    private void retry(List<Match> matches, List<String> required) {
        int next = 0;
        while (next < matches.size()) {
            List<Match> part = matches.subList(next, Math.min(matches.size(), next + DeadLetterOperations.IDS_MAX));
            List<Retry> retries = part.stream().map(this::retryOf).toList();
            List<String> created = bulk.run(new RetryDeadLetters(retries, bulk.done() == 0 ? required : List.of()));
            for (int i = 0; i < created.size(); i++) {
                if (!created.get(i).isEmpty()) {
                    messageIdByLetter.put(retries.get(i).id(), created.get(i));
                    bulk.count(1);
                }
            }
            next += created.size();
        }
    }

    private Retry retryOf(Match match) {
        MessageSpec old = match.stored().spec();
        Publication changed = options.applyTo(call, old);
        return new Retry(
                match.letter().orElseThrow().id(),
                changed.equals(Publication.of(old)) ? Optional.empty() : Optional.of(changed));
    }
}
