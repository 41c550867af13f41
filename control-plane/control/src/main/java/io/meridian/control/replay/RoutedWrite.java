// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.acl.CommandRules;
import io.meridian.engine.acl.Rights;
import io.meridian.engine.acl.Selector;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.report.ReportRequest;
import io.meridian.store.lost.LostWrite;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A lost write, routed to the groups that own its keys now, as one transaction with an idempotency key per group.
 *
 * @param keys the keys that it declares; empty if it may touch any key
 * @param digest of its script, if it is a single EVALSHA;
 *     the whole write, if it has one among several commands; otherwise empty
 */
record RoutedWrite(Map<String, Transaction> byGroup, Set<Bytes> keys, Refusable refusable, Bytes digest) {
    /** The reasons for which a group may temporarily reject a write. Each includes those before it. */
    enum Refusable {
        NEVER,
        FOR_MEMORY,
        FOR_SCRIPT_BUDGET
    }

    /**
     * Routes a write; throws CommandException if it cannot run in this layout.
     *
     * @param memoryBytesMax the database's memory limit, which bounds the idempotency keys that it keeps
     */
    static RoutedWrite of(LostWrite write, Layout layout, CommandTable table, long memoryBytesMax) {
        Map<String, List<Transaction.Step>> steps = new LinkedHashMap<>();
        Set<Bytes> keys = new HashSet<>();
        Set<String> groups = new HashSet<>();
        Refusable refusable = Refusable.NEVER;
        boolean namesAllKeys = true;
        for (Transaction.Queued queued : write.commands()) {
            Args line = queued.args();
            Command command = table.require(line);
            Spec spec = command.spec();
            var _ = command.parser().parse(line); // validates the command and records the feature level that it needs
            RequestPolicy.forEachKey(spec, line, at -> {
                keys.add(line.bytesAt(at));
                groups.add(layout.groupOf(line.bytesAt(at)));
            });
            if (spec.requestPolicy().coversAllKeys() && spec.requestPolicy() != RequestPolicy.UNSUPPORTED) {
                RequestPolicy.markSentToAll(line, layout);
                groups.addAll(layout.groups());
            } else if (spec.has(Flag.NEEDS_CONFIGURED_USERS) || spec.has(Flag.USES_HIDDEN_KEYS)) {
                groups.add(layout.main());
            }
            namesAllKeys &= !spec.keys().isEmpty() && !spec.has(Flag.RUNS_COMMANDS);
            if (spec.has(Flag.RUNS_COMMANDS)) {
                refusable = Refusable.FOR_SCRIPT_BUDGET;
            } else if ((spec.has(Flag.DENYOOM) || spec.has(Flag.USES_HIDDEN_KEYS)) && refusable == Refusable.NEVER) {
                refusable = Refusable.FOR_MEMORY;
            }
        }
        if (groups.size() <= 1) {
            steps.put(
                    groups.stream().findAny().orElse(layout.main()),
                    write.content().commands().stream()
                            .map(step -> withoutBarriers(step, table))
                            .toList());
        } else {
            split(write, layout, table, steps);
        }
        Transaction.IdempotencyKey request = requestOf(write, memoryBytesMax);
        Map<String, Transaction> byGroup = new LinkedHashMap<>();
        steps.forEach((group, own) -> byGroup.put(group, new Transaction(List.of(), own, request)));
        return new RoutedWrite(byGroup, namesAllKeys ? keys : Set.of(), refusable, digestOf(write));
    }

    private static Bytes digestOf(LostWrite write) {
        Args first = write.commands().getFirst().args();
        if (write.commands().stream().noneMatch(command -> command.args().isWord(0, "EVALSHA"))) {
            return Bytes.EMPTY;
        }
        return write.commands().size() == 1 ? first.bytesAt(1) : write.item();
    }

    /** Takes the right to flush from a script, which may take another branch on the current data. */
    private static Transaction.Step withoutBarriers(Transaction.Step step, CommandTable table) {
        if (!(step instanceof Transaction.Queued(int number, Args line))
                || !table.require(line).spec().has(Flag.RUNS_COMMANDS)) {
            return step;
        }
        List<String> denials = table.commands().stream()
                .map(Command::spec)
                .filter(spec -> !spec.has(Flag.NOSCRIPT) && spec.isClientBarrier())
                .map(spec -> "-" + spec.name().toLowerCase(Locale.ROOT))
                .toList();
        Bytes logged = ReportRequest.rightsIn(line.attached());
        Rights rights = logged.isEmpty() ? new Rights("default", List.of(Selector.EVERYTHING)) : Rights.of(logged);
        List<Selector> selectors = new ArrayList<>();
        for (Selector selector : rights.selectors()) {
            List<String> rules = new ArrayList<>(selector.commands().rules());
            rules.addAll(denials);
            selectors.add(new Selector(
                    new CommandRules(selector.commands().isAll(), rules), selector.keys(), selector.channels()));
        }
        Bytes limited = new Rights(rights.user(), selectors).encoded();
        Args copy = Args.of(line.bytesFrom(0));
        copy.attach(ReportRequest.in(line.attached())
                .map(request -> request.attachment(limited))
                .orElse(limited));
        var _ = table.require(copy).parser().parse(copy); // records the feature level that it needs
        return new Transaction.Queued(number, copy);
    }

    /** Splits a command such as DEL or SCRIPT LOAD among groups, as the router would. */
    private static void split(
            LostWrite write, Layout layout, CommandTable table, Map<String, List<Transaction.Step>> into) {
        Transaction.Queued only = write.commands().getFirst();
        RequestPolicy spread = table.require(only.args()).spec().requestPolicy();
        if (write.commands().size() > 1 || spread == RequestPolicy.ONE || spread == RequestPolicy.UNSUPPORTED) {
            throw new CommandException(Errors.CROSS_REGION);
        }
        if (spread.coversAllKeys()) {
            layout.groups().forEach(group -> into.put(group, List.of(only)));
            return;
        }
        Map<String, List<Bytes>> lines = new LinkedHashMap<>();
        for (Bytes key : only.args().bytesFrom(1)) {
            lines.computeIfAbsent(
                            layout.groupOf(key),
                            _ -> new ArrayList<>(List.of(only.args().bytesAt(0))))
                    .add(key);
        }
        lines.forEach(
                (group, words) -> into.put(group, List.of(new Transaction.Queued(only.number(), Args.of(words)))));
    }

    /** The client's own idempotency key, or else a derived one that is the same for this write on every node. */
    private static Transaction.IdempotencyKey requestOf(LostWrite write, long memoryBytesMax) {
        Transaction.IdempotencyKey own = write.content().idempotencyKey();
        if (own != null) {
            return new Transaction.IdempotencyKey(own.key(), own.content(), memoryBytesMax);
        }
        ByteWriter key = new ByteWriter(24);
        key.u8(LostWrite.REPLAY_KEY_START);
        key.i64(write.id().origin());
        key.varint(write.id().sequence());
        key.varint(write.id().position());
        return new Transaction.IdempotencyKey(key.toBytes(), 0, memoryBytesMax);
    }
}
