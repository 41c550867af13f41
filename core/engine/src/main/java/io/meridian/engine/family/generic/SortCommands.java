// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import static io.meridian.engine.command.Family.GENERIC;
import static io.meridian.engine.command.Flag.DANGEROUS;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FOLLOWS_PATTERNS;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.unknown;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/** SORT and its read-only variant SORT_RO. */
public final class SortCommands {
    // The keys that BY and GET look up depend on the elements.
    private static final List<KeySpec> READ = and(key(1), unknown((_, _) -> {}, RO, ACCESS));

    public static final List<Command> ALL = List.of(
            GENERIC.write(
                            "SORT",
                            -2,
                            and(READ, unknown(SortCommands::findTarget, OW, UPDATE)),
                            "1.0.0",
                            SortCommands::sort,
                            DENYOOM,
                            DANGEROUS,
                            FOLLOWS_PATTERNS)
                    .categories(AclCategory.SET, AclCategory.SORTEDSET, AclCategory.LIST)
                    .withEvent(KeyEvent.SORTSTORE),
            GENERIC.read("SORT_RO", -2, READ, "7.0.0", SortCommands::sortOnly, DANGEROUS, FOLLOWS_PATTERNS)
                    .categories(AclCategory.SET, AclCategory.SORTEDSET, AclCategory.LIST));

    private SortCommands() {}

    /** Finds the key after the last STORE that is not another option's argument (db.c, sortGetKeys). */
    private static void findTarget(Args args, IntConsumer keyAt) {
        int target = 0;
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("LIMIT")) {
                reader.skip(2);
            } else if (reader.take("BY") || reader.take("GET")) {
                reader.skip(1);
            } else if (reader.take("STORE", 1)) {
                target = reader.index();
                reader.skip(1);
            } else {
                reader.skip(1);
            }
        }
        if (target > 0) {
            keyAt.accept(target);
        }
    }

    private static Query sortOnly(Args args) {
        SortRequest sorting = SortRequest.parse(args, false);
        return keys -> reply(sorting, keys);
    }

    private static Mutation sort(Args args) {
        SortRequest sorting = SortRequest.parse(args, true);
        Optional<Bytes> target = sorting.target();
        return (keys, at) -> {
            long elements = sorting.size(keys);
            if (target.isEmpty()) {
                return keys.prepare(elements, () -> reply(sorting, keys));
            }
            ListValue result = keys.prepare(elements, () -> sortedList(sorting, keys));
            keys.reserve(result.memoryBytes());
            long size = result.size();
            keys.put(target.get(), result, KeyspaceView.NEVER);
            return Reply.Int.of(size);
        };
    }

    private static ListValue sortedList(SortRequest sorting, Keyspace keys) {
        ListValue result = new ListValue();
        sorting.run(keys, found -> {
            result.pushLast(found.orElse(Bytes.EMPTY));
            keys.checkAvailable(result.memoryBytes());
        });
        return result;
    }

    private static Reply reply(SortRequest sorting, KeyspaceView keys) {
        List<Reply> items = new ArrayList<>();
        long[] bytes = {0};
        sorting.run(keys, found -> {
            items.add(found.<Reply>map(Reply.Bulk::new).orElse(Reply.NIL));
            bytes[0] += found.map(Bytes::length).orElse(0);
            // GET may map many elements to the same long string.
            Reply.checkBytes(bytes[0]);
        });
        return new Reply.Array(items);
    }
}
