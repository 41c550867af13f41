// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts XADD and XTRIM from Redis' replication stream into commands that any client may send.
 *
 * <p>Redis rewrites an approximate trim as an exact one but leaves LIMIT in it, and fills in an entry's ID but leaves
 * IDMP or IDMPAUTO in it. It accepts both combinations only from its master (t_stream.c).
 */
public final class ReplicatedStreamCommands {
    private static final int FIRST_OPTION = 2;

    private ReplicatedStreamCommands() {}

    /** The commands that have the same effect as this XADD or XTRIM; there may be none. */
    public static List<List<Bytes>> of(List<Bytes> arguments) {
        if (arguments.size() <= FIRST_OPTION) {
            return List.of(arguments);
        }
        List<Bytes> trim = new ArrayList<>();
        List<Bytes> flags = new ArrayList<>();
        @Nullable IdempotencyOption idempotent = null;
        int at = FIRST_OPTION;
        while (at < arguments.size()) {
            int length = optionLength(arguments, at);
            if (length == 0 || at + length > arguments.size()) {
                break;
            }
            List<Bytes> option = arguments.subList(at, at + length);
            Bytes name = option.getFirst();
            if (name.isWord("IDMP") || name.isWord("IDMPAUTO")) {
                idempotent = new IdempotencyOption(option.get(1), length == 3 ? option.get(2) : null);
            } else if (!name.isWord("LIMIT")) {
                (length == 1 ? flags : trim).addAll(option);
            }
            at += length;
        }
        List<Bytes> head = arguments.subList(0, FIRST_OPTION);
        List<Bytes> entry = arguments.subList(at, arguments.size());
        if (idempotent == null) {
            return List.of(joined(List.of(head, flags, trim, entry)));
        }
        if (entry.size() < 3 || entry.size() % 2 == 0) {
            return List.of(arguments); // malformed: let the cluster report the error
        }
        // A duplicate keeps its '*', and added nothing at the source.
        return entry.getFirst().isWord("*") ? List.of() : idempotent(head, flags, trim, entry, idempotent);
    }

    /** The trim comes last: it may remove the new entry, which XIDMPRECORD needs. */
    private static List<List<Bytes>> idempotent(
            List<Bytes> head, List<Bytes> flags, List<Bytes> trim, List<Bytes> entry, IdempotencyOption idempotent) {
        Bytes key = head.getLast();
        Bytes idempotentId = idempotent.idOf(entry.subList(1, entry.size()));
        List<List<Bytes>> lines = new ArrayList<>();
        lines.add(joined(List.of(head, flags, entry)));
        lines.add(List.of(Bytes.of("XIDMPRECORD"), key, idempotent.producer(), idempotentId, entry.getFirst()));
        if (!trim.isEmpty()) {
            List<Bytes> references =
                    flags.stream().filter(flag -> !flag.isWord("NOMKSTREAM")).toList();
            lines.add(joined(List.of(List.of(Bytes.of("XTRIM"), key), trim, references)));
        }
        return lines;
    }

    /** The number of arguments in the option at an index; 0 if the entry's ID is there. */
    private static int optionLength(List<Bytes> arguments, int at) {
        Bytes word = arguments.get(at);
        if (word.isWord("MAXLEN") || word.isWord("MINID")) {
            Bytes next = at + 1 < arguments.size() ? arguments.get(at + 1) : Bytes.EMPTY;
            return next.isWord("=") || next.isWord("~") ? 3 : 2;
        }
        if (word.isWord("IDMP")) {
            return 3;
        }
        if (word.isWord("LIMIT") || word.isWord("IDMPAUTO")) {
            return 2;
        }
        return word.isWord("NOMKSTREAM") || word.isWord("KEEPREF") || word.isWord("DELREF") || word.isWord("ACKED")
                ? 1
                : 0;
    }

    private static List<Bytes> joined(List<List<Bytes>> parts) {
        return parts.stream().flatMap(List::stream).toList();
    }
}
