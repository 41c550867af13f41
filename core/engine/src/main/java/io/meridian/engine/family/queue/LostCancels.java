// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Relates the cancels in a log that a failover has lost to the publishes in it. A replayed message gets a new id, so a
 * replayed cancel would miss it. The replay therefore appends the operations of this class to its transactions.
 *
 * <p>They name URLs by their hashes, because they are saved in a file that outlasts the deletion of a database.
 */
public final class LostCancels {
    private static final String UNMATCHED = "a canceled message may be sent: ";
    private static final int LISTED_IDS_MAX = 20;

    private LostCancels() {}

    /**
     * The canceled messages of one publication.
     *
     * @param position among a write's publications to the same destination
     * @param endpoints empty for all copies. A URL group may have other endpoints by the time of the replay
     */
    public record Place(int position, List<Long> endpoints) {
        private boolean includes(Receipt receipt) {
            return endpoints.isEmpty() || endpoints.contains(hashOf(receipt.url()));
        }
    }

    /**
     * Cancels messages that its own transaction has published, before they can be sent. They still deduplicate others.
     *
     * @param count how many publications to the destination the write made in the old group. A script may now make
     *     others, and the positions then mean nothing
     */
    @Replay.As(Replay.REPLAYED)
    public record CancelPublished(long destination, int count, List<Place> places)
            implements QueueOperation.Removal<Integer> {
        @Override
        public Integer run(QueueState queue) {
            List<Publication.Result> all = queue.publishedEarlier();
            if (all.isEmpty()) {
                // If it succeeded, a write that was refused for lack of memory would count as applied.
                throw QueueError.NOTFOUND.because("the write has published no message, so none had to be canceled");
            }
            List<Publication.Result> own = all.stream()
                    .filter(result -> hashOf(result.destination()) == destination)
                    .toList();
            if (own.size() != count) {
                List<String> ids = newIdsOf(all.stream().flatMap(result -> result.receipts().stream()));
                throw unmatched("the write has published other messages than before the failover."
                        + " Check them, and cancel the unwanted ones: " + listOf(ids));
            }
            return new CancelMessages(newIdsOf(places.stream()
                            .flatMap(place -> own.get(place.position()).receipts().stream()
                                    .filter(place::includes))))
                    .run(queue);
        }
    }

    /** Follows a cancel whose messages could not be traced, and fails unless they have survived the failover. */
    @Replay.As(Replay.REPLAYED)
    public record CheckCanceled(List<String> ids) implements QueueOperation.Removal<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            List<String> missing = ids.stream()
                    .filter(id -> queue.messages().find(id).isEmpty())
                    .toList();
            if (!missing.isEmpty()) {
                throw unmatched("it is unknown which write published " + listOf(missing)
                        + ". If it was created again, with a new id, cancel it again");
            }
            return true;
        }
    }

    /** The ids that a command cancels; none for any other command. */
    public static List<String> idsCanceledBy(Args line) {
        return LostOperations.isOperation(line) && line.textAt(2).equals(CancelMessages.class.getSimpleName())
                ? Codec.of(CancelMessages.class).decode(line.bytesAt(3)).ids()
                : List.of();
    }

    /** Whether the reply to a cancel, or to a transaction of cancels, says that no message was canceled. */
    public static boolean isZeroCount(Reply reply) {
        return reply instanceof Reply.Array all
                ? all.items().stream().allMatch(LostCancels::isZeroCount)
                : reply instanceof Reply.Bulk && QueueCommands.resultOf(new CancelMessages(List.of()), reply) == 0;
    }

    /** The operations to append to a write, given what it published in the old group. */
    public static List<CancelPublished> cancelsOf(List<Publication.Result> published, Predicate<String> isCanceled) {
        Map<String, List<Publication.Result>> byDestination = published.stream()
                .collect(Collectors.groupingBy(
                        Publication.Result::destination, LinkedHashMap::new, Collectors.toList()));
        List<CancelPublished> cancels = new ArrayList<>();
        byDestination.forEach((destination, own) -> {
            List<Place> places = new ArrayList<>();
            for (int position = 0; position < own.size(); position++) {
                List<Receipt> receipts = own.get(position).receipts();
                List<Long> endpoints = receipts.stream()
                        .filter(receipt -> isCanceled.test(receipt.messageId()))
                        .map(receipt -> hashOf(receipt.url()))
                        .toList();
                if (!endpoints.isEmpty()) {
                    places.add(new Place(position, endpoints.size() == receipts.size() ? List.of() : endpoints));
                }
            }
            if (!places.isEmpty()) {
                cancels.add(new CancelPublished(hashOf(destination), own.size(), places));
            }
        });
        return cancels;
    }

    /** The command for an operation of this class. Its limits are ignored. */
    public static Args lineOf(QueueOperation<?> operation) {
        return QueueCommands.lineOf(operation, QueueLimits.INITIAL);
    }

    /** A folder of lost writes does not know the database's limits, so its operations keep the stored ones. */
    static boolean hasNoLimits(QueueOperation<?> operation) {
        return operation instanceof CancelPublished || operation instanceof CheckCanceled;
    }

    /** Whether an error says that a canceled message may be sent. */
    public static boolean isUnmatched(Reply.Failure failure) {
        return QueueError.of(failure).isPresent()
                && QueueError.reasonOf(failure).startsWith(UNMATCHED);
    }

    private static CommandException unmatched(String reason) {
        return QueueError.PRECONDITION.because(UNMATCHED + reason);
    }

    /** A duplicate stands for another message, such as one that its client has published since the failover. */
    private static List<String> newIdsOf(Stream<Receipt> receipts) {
        return receipts.filter(receipt -> !receipt.isDuplicate())
                .map(Receipt::messageId)
                .toList();
    }

    private static String listOf(List<String> ids) {
        return ids.stream().limit(LISTED_IDS_MAX).collect(Collectors.joining(", "))
                + (ids.size() > LISTED_IDS_MAX ? " and " + (ids.size() - LISTED_IDS_MAX) + " more" : "");
    }

    private static long hashOf(String url) {
        return SipHash.seeded(0).hash(Bytes.of(url));
    }
}
