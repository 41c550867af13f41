// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes from one database's lost writes whatever a move has copied. Pass it the writes in log order. Not thread-safe.
 *
 * <p>A command with both copied and lost keys keeps the lost ones if it treats each key independently. Any other such
 * command stays intact, and makes its write {@link Replay#MANUAL}: a replay would apply the copied part twice.
 */
final class CopyFilter {
    private final CopiedKeys copied;
    private final CommandTable commands;
    private boolean isPartlyCopied;

    CopyFilter(CopiedKeys copied, CommandTable commands) {
        this.copied = copied;
        this.commands = commands;
    }

    /**
     * The part of a write that is really lost; it has no commands if nothing is.
     *
     * @param index the index of its entry; 0 if unknown
     */
    LostWrite remainderOf(LostWrite write, long index) {
        if (index == 0 || copied.equals(CopiedKeys.NONE)) {
            return write;
        }
        List<Transaction.Step> lost = new ArrayList<>();
        isPartlyCopied = false;
        write.commands().forEach(command -> remainderOf(command, index).ifPresent(lost::add));
        return write.with(lost).finding(isPartlyCopied ? Replay.MANUAL : Replay.REPLAYED);
    }

    private Optional<Transaction.Queued> remainderOf(Transaction.Queued command, long index) {
        Args line = command.args();
        Spec spec = commands.requireAgain(line).spec();
        List<Integer> keys = new ArrayList<>();
        RequestPolicy.forEachKey(spec, line, keys::add);
        if (keys.isEmpty()) {
            // A script that declares no key may have written any.
            boolean isScript = spec.has(Flag.RUNS_COMMANDS);
            boolean coversAll = isScript || spec.requestPolicy().coversAllKeys();
            if (index <= (coversAll ? copied.indexOfAll() : copied.indexOf(Bytes.EMPTY))) {
                return Optional.empty();
            }
            isPartlyCopied |= isScript && index <= copied.indexOfAny();
            return Optional.of(command);
        }
        List<Integer> lostKeys = keys.stream()
                .filter(at -> index > copied.indexOf(line.bytesAt(at)))
                .toList();
        if (lostKeys.isEmpty()) {
            return Optional.empty();
        }
        boolean hasValues = spec.name().equals("MSET");
        if (lostKeys.size() == keys.size() || !(hasValues || spec.requestPolicy() == RequestPolicy.KEYS_SUM)) {
            isPartlyCopied |= lostKeys.size() < keys.size();
            return Optional.of(command);
        }
        List<Bytes> args = new ArrayList<>(List.of(line.bytesAt(0)));
        for (int at : lostKeys) {
            args.add(line.bytesAt(at));
            if (hasValues) {
                args.add(line.bytesAt(at + 1));
            }
        }
        return Optional.of(new Transaction.Queued(command.number(), Args.of(args)));
    }
}
