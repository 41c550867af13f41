// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.queue.LostCancels;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The commands of a folder that the old group refused, or did not commit. Commands are numbered from 0, across all
 * writes of the folder.
 *
 * @param loads the refused EVALs whose script a later EVALSHA needs
 * @param canceled the writes whose messages were canceled afterwards, and the cancels that could not be traced
 * @param commits the batches of Kafka transactions that were committed
 * @param unknown the number of writes whose outcome was not found
 */
record Refusals(
        BitSet refused, BitSet loads, List<Canceled> canceled, Commits commits, long unknown, String whyUnknown) {
    static final String NAME = "refused";
    private static final Transaction.Step PLACEHOLDER =
            new Transaction.Refused(new Reply.Failure("ERR this command was refused before a fail-over"));

    /**
     * What the replay appends to a write.
     *
     * @param command the write's first
     * @param untraced the ids that it cancels, and that no lost write is known to have published
     */
    record Canceled(int command, List<LostCancels.CancelPublished> cancels, List<String> untraced) {
        List<Args> lines() {
            List<Args> lines = new ArrayList<>();
            cancels.forEach(cancel -> lines.add(LostCancels.lineOf(cancel)));
            if (!untraced.isEmpty()) {
                lines.add(LostCancels.lineOf(new LostCancels.CheckCanceled(untraced)));
            }
            return lines;
        }
    }

    private record StoredCancels(List<Canceled> all) {}

    /** Empty for a folder that has not been checked. */
    static Optional<Refusals> read(Path folder) throws IOException {
        IdentityFile file = new IdentityFile(folder, NAME);
        if (!file.exists()) {
            return Optional.empty();
        }
        try {
            Map<String, String> values = file.read();
            return Optional.of(new Refusals(
                    decoded(values.getOrDefault("refused", "")),
                    decoded(values.getOrDefault("loads", "")),
                    decodedCancels(values.getOrDefault("canceled", "")),
                    new Commits(
                            decoded(values.getOrDefault("committed", "")), decoded(values.getOrDefault("partial", ""))),
                    Long.parseLong(values.getOrDefault("unknown", "0")),
                    values.getOrDefault("why", "")));
        } catch (StoreException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    void write(Path folder) throws IOException {
        new IdentityFile(folder, NAME)
                .write(Map.of(
                        "refused",
                        encoded(refused),
                        "loads",
                        encoded(loads),
                        "canceled",
                        encodedCancels(),
                        "committed",
                        encoded(commits.whole()),
                        "partial",
                        encoded(commits.partial()),
                        "unknown",
                        Long.toString(unknown),
                        "why",
                        whyUnknown));
    }

    private String encodedCancels() {
        Bytes bytes = Codec.of(StoredCancels.class).encode(new StoredCancels(canceled));
        return canceled.isEmpty() ? "" : Base64.getEncoder().withoutPadding().encodeToString(bytes.toArray());
    }

    private static List<Canceled> decodedCancels(String text) {
        return text.isEmpty()
                ? List.of()
                : Codec.of(StoredCancels.class)
                        .decode(Bytes.of(Base64.getDecoder().decode(text)))
                        .all();
    }

    /** The same findings, with another reason why some outcomes are unknown. */
    Refusals because(String why) {
        return new Refusals(refused, loads, canceled, commits, unknown, why);
    }

    /** How many canceled messages no lost write is known to have published. */
    long untraced() {
        return canceled.stream().mapToLong(one -> one.untraced.size()).sum();
    }

    static String encoded(BitSet bits) {
        return Base64.getEncoder().withoutPadding().encodeToString(bits.toByteArray());
    }

    static BitSet decoded(String text) {
        return BitSet.valueOf(Base64.getDecoder().decode(text));
    }

    /**
     * A function that removes the refused commands from each write, makes it cancel its canceled messages, and joins
     * the batches of committed Kafka transactions. Pass it all writes of the folder, in order.
     */
    UnaryOperator<LostWrite> filter() {
        int[] next = {0};
        Map<Integer, List<Args>> added =
                canceled.stream().collect(Collectors.toMap(Canceled::command, Canceled::lines));
        Commits.Joiner transactions = commits.joiner();
        return write -> {
            int first = next[0];
            next[0] += write.commands().size();
            List<Args> own = added.getOrDefault(first, List.of());
            boolean isIntact = refused.get(first, next[0]).isEmpty() && own.isEmpty();
            return transactions.apply(write, first, isIntact ? write : remainderOf(write, first, own));
        };
    }

    private LostWrite remainderOf(LostWrite write, int first, List<Args> added) {
        Transaction original = write.content();
        List<Transaction.Step> steps = new ArrayList<>();
        int number = first;
        for (Transaction.Step step : original.commands()) {
            if (!(step instanceof Transaction.Queued command)) {
                steps.add(step);
                continue;
            }
            if (!refused.get(number)) {
                steps.add(command);
            } else if (loads.get(number)) {
                Bytes text = command.args().bytesAt(1);
                steps.add(new Transaction.Queued(
                        command.number(), Args.of(List.of(Bytes.of("SCRIPT"), Bytes.of("LOAD"), text))));
            } else if (original.idempotencyKey() != null) {
                // A client that repeats its request gets the stored reply, and expects an item for each command.
                steps.add(PLACEHOLDER);
            }
            number++;
        }
        added.forEach(line -> steps.add(new Transaction.Queued(0, line)));
        // A request that was refused entirely did not use up its idempotency key.
        boolean hasRun = refused.nextClearBit(first) < number;
        return new LostWrite(
                write.id(),
                write.item(),
                write.database(),
                new Transaction(original.watches(), steps, hasRun ? original.idempotencyKey() : null),
                write.isTransaction(),
                write.found(),
                write.isCommit());
    }
}
