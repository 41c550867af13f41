// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.queue.api.QueueCall;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes the matches of a filter in steps, each of which is applied completely or not at all. If one fails, the error
 * says how much the earlier ones have done.
 */
public final class Bulk {
    private final QueueCall call;
    private final BusyRetries retries;
    private final String outcome;
    private long done;

    /**
     * Starts a bulk operation.
     *
     * @param outcome what happens to the matches, such as "messages were canceled"
     */
    public Bulk(QueueCall call, String outcome) {
        this.call = call;
        this.retries = new BusyRetries(call);
        this.outcome = outcome;
    }

    public <R> R run(QueueOperation<R> step) {
        return retries.run(step);
    }

    /** Records how many items a step has changed. */
    public void count(long changed) {
        done += changed;
        if (done > 0) {
            call.noteProgress(done + " " + outcome + " before this error");
        }
    }

    /** How many items the steps have changed. */
    public long done() {
        return done;
    }

    /** Runs an operation for each part of a list of ids. */
    public <T> void inSteps(List<T> ids, int idsMax, Function<List<T>, QueueOperation<Integer>> operation) {
        for (int from = 0; from < ids.size(); from += idsMax) {
            count(run(operation.apply(ids.subList(from, Math.min(ids.size(), from + idsMax)))));
        }
    }

    /**
     * Passes the matches to an action a page at a time.
     *
     * @return the rest of the list, if the limit was reached first
     */
    public <T> Optional<Cursor> forEachPage(Page.Source<T> source, Cursor start, long limit, Consumer<List<T>> action) {
        Optional<Cursor> rest = Optional.of(start);
        long left = limit;
        while (left > 0 && rest.isPresent()) {
            Page<T> page = Page.read(retries, source, rest.get(), (int) Math.min(left, Parameters.COUNT_MAX));
            action.accept(page.matches());
            call.releaseResults();
            left -= page.matches().size();
            rest = page.rest();
        }
        return rest;
    }
}
