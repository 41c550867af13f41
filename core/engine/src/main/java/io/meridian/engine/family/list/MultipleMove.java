// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.collection.MemberRemoval;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.family.list.ListCommands.End;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * LMOVEM and BLMOVEM: move several elements from one end of a list to one end of another.
 *
 * @param count the number of elements, at least 1
 * @param isExact EXACTLY: move nothing if the source has fewer
 * @param isBulk BULK: keep the elements' order; otherwise each is pushed before the next is popped
 */
record MultipleMove(Bytes source, Bytes target, End from, End to, long count, boolean isExact, boolean isBulk) {
    /** The options are all given or all omitted: COUNT or EXACTLY, a number, and OBO or BULK. */
    private static final int OPTION_ARGS = 3;

    /** @param optionsAt the argument index of the options */
    static MultipleMove parse(Args args, int optionsAt) {
        ArgReader reader = new ArgReader(args, 3);
        End from = End.take(reader);
        End to = End.take(reader);
        long count = 1;
        boolean isExact = false;
        boolean isBulk = false;
        if (args.count() > optionsAt) {
            reader = new ArgReader(args, optionsAt);
            isExact = reader.take("EXACTLY");
            if (args.count() != optionsAt + OPTION_ARGS || (!isExact && !reader.take("COUNT"))) {
                throw Errors.syntax();
            }
            count = reader.nextCount();
            isBulk = reader.take("BULK");
            if (!isBulk && !reader.take("OBO")) {
                throw Errors.syntax();
            }
        }
        return new MultipleMove(args.bytesAt(1), args.bytesAt(2), from, to, count, isExact, isBulk);
    }

    Mutation asMutation() {
        return (keys, at) -> run(keys);
    }

    /** Returns the moved elements in their order in the destination. */
    private Reply run(Keyspace keys) {
        Optional<ListValue> list = keys.findToChange(source, ListValue.class);
        long available = list.map(ListValue::size).orElse(0L);
        if (list.isEmpty() || (isExact && available < count)) {
            return Reply.NIL_ARRAY;
        }
        boolean isSame = source.equals(target);
        // Reject a destination of the wrong type before popping anything.
        Optional<ListValue> other = isSame ? list : keys.findToChange(target, ListValue.class);
        int moved = (int) Math.min(count, Math.min(available, Integer.MAX_VALUE));
        MemberRemoval.checkMoves(keys, moved, bytesToMove(list.get(), moved));
        List<Bytes> elements = new ArrayList<>(moved);
        for (int i = 0; i < moved; i++) {
            elements.add(from.pop(list.get()));
        }
        // Put the elements into destination order.
        if (isBulk ? from == End.RIGHT : to == End.LEFT) {
            Collections.reverse(elements);
        }
        keys.event(to.pushed);
        ListCommands.pushAll(keys, target, other, to == End.LEFT ? elements.reversed() : elements, to);
        keys.event(from.popped);
        if (isSame) {
            keys.notifyEvent(source, from.popped);
        } else {
            keys.changed(source);
        }
        return new Reply.Array(elements.stream().<Reply>map(Reply.Bulk::new).toList());
    }

    private long bytesToMove(ListValue list, int moved) {
        long first = from == End.LEFT ? 0 : list.size() - moved;
        long[] bytes = {0};
        list.forEach(first, first + moved, element -> {
            bytes[0] += element.length();
            return true;
        });
        return bytes[0];
    }
}
