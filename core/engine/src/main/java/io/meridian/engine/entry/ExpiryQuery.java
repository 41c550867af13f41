// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A cacheable read that also reports how long its reply stays valid if nothing is written. The request for that is an
 * attachment, so it reaches whichever node runs the read, and a node of an earlier version ignores it.
 */
public record ExpiryQuery(Query query, List<Bytes> names) implements Query {
    private static final Bytes MARK = Bytes.of("expiry");

    /**
     * A command's reply and its lifetime.
     *
     * @param ttlMillis until the first of the keys or their hash fields expires; {@link Long#MAX_VALUE} if none does
     */
    public record Result(Reply reply, long ttlMillis) {
        /**
         * Unpacks the reply to a marked command. Empty for an error, for an earlier version's reply, and if the read
         * hid something whose expiry is not in the log yet, which another node may still show.
         */
        public static Optional<Result> of(Reply packed) {
            // No read replies with a push.
            return packed instanceof Reply.Push both && both.items().getLast() instanceof Reply.Int ttl
                    ? Optional.of(new Result(both.items().getFirst(), ttl.value()))
                    : Optional.empty();
        }
    }

    /** Asks for a {@link Result} in place of the command's plain reply. */
    public static void mark(Args line) {
        line.attach(MARK);
    }

    /** Wraps the query of a marked command, and returns any other unchanged. */
    public static Query around(Query query, Spec command, Args line) {
        if (line.attached().isEmpty()
                || !command.has(Flag.CACHEABLE)
                || !line.attached().equals(MARK)) {
            return query;
        }
        List<Bytes> names = new ArrayList<>();
        command.forEachKey(line, at -> names.add(line.bytesAt(at)));
        return new ExpiryQuery(query, names);
    }

    @Override
    public Reply on(KeyspaceView keys) {
        Reply reply = query.on(keys);
        if (reply instanceof Reply.Failure) {
            return reply;
        }
        keys.chargeWork(names.size());
        long expiry = KeyspaceView.NEVER;
        for (Bytes name : names) {
            expiry = Math.min(expiry, keys.nextExpiryOf(name));
        }
        long ttlMillis = expiry == KeyspaceView.NEVER ? Long.MAX_VALUE : Math.max(0, expiry - keys.nowMillis());
        return keys.sawUnconfirmedExpiry() ? reply : new Reply.Push(List.of(reply, Reply.Int.of(ttlMillis)));
    }

    @Override
    public boolean isShort() {
        return query.isShort();
    }
}
