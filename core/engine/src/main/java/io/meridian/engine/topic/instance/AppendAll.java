// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import io.meridian.engine.CommandException;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import java.util.List;
import java.util.Optional;

/** Appends all batches or none. If it is repeated, it returns its first result and appends nothing. */
@Replay.As(Replay.REPLAYED)
public record AppendAll(Id id, List<Append.Batch> batches) implements TopicOperation.Write<List<Append.Result>> {
    /**
     * Identifies a request. A slot has one request at a time, and only its last one is remembered, so the number of
     * rows depends on the concurrency and not on the rate.
     *
     * @param nonce differs between the requests of a slot
     */
    public record Id(String node, int slot, long nonce) {}

    /** The result of a slot's last request. */
    record Receipt(long nonce, List<Append.Result> results, long savedMillis) {}

    @Override
    public List<Append.Result> run(TopicState state) {
        Key key = Key.of(id.node).then(id.slot);
        Optional<Receipt> last = state.tables().find(RestTables.RECEIPTS, key);
        if (last.isPresent() && last.get().nonce == id.nonce) {
            return last.get().results;
        }
        List<Append.Result> results = new Append(batches).run(state);
        for (Append.Result result : results) {
            result.refusal().ifPresent(refusal -> {
                throw refusal.error().because(refusal.reason());
            });
        }
        if (state.isOverdrawn()
                && results.size() > last.map(known -> known.results.size()).orElse(0)) {
            throw new CommandException(io.meridian.engine.Errors.OUT_OF_MEMORY);
        }
        state.tables().put(RestTables.RECEIPTS, key, new Receipt(id.nonce, results, state.nowMillis()));
        RestExpiry.schedule(state);
        return results;
    }
}
