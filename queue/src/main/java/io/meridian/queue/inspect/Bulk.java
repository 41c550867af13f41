// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import io.meridian.engine.CommandException;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Match;
import io.meridian.http.HttpException;
import io.meridian.queue.api.QueueCall;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Changes the matches of a filter in steps, each of which is applied completely or not at all. */
public final class Bulk {
    private final QueueCall call;
    private final String outcome;
    private long done;

    /** @param outcome what happens to the matches, such as "messages were canceled" */
    Bulk(QueueCall call, String outcome) {
        this.call = call;
        this.outcome = outcome;
    }

    /** The error of a step, which says what earlier steps have done, if anything. */
    public static RuntimeException failedAfter(long done, String outcome, RuntimeException cause) {
        if (done == 0) {
            return cause;
        }
        String message = cause.getMessage() + "; " + done + " " + outcome + " before this error";
        return switch (cause) {
            case CommandException _ -> new CommandException(message);
            case HttpException refusal -> new HttpException(refusal.status(), message, refusal.headers());
            default -> cause;
        };
    }

    /** How many items the steps have changed. */
    long done() {
        return done;
    }

    /** Runs a step, which returns how many items it has changed. */
    void step(Supplier<Integer> step) {
        int changed = reporting(step);
        done += changed;
    }

    /** Runs an operation for each part of a list of ids. */
    void inSteps(List<String> ids, int idsMax, Function<List<String>, QueueOperation<Integer>> operation) {
        for (int from = 0; from < ids.size(); from += idsMax) {
            List<String> part = ids.subList(from, Math.min(ids.size(), from + idsMax));
            step(() -> call.run(operation.apply(part)));
        }
    }

    /**
     * Passes the matches to an action a page at a time, without their bodies.
     *
     * @return the rest of the list, if the limit was reached first
     */
    Optional<Cursor> forEachPage(Filter filter, Cursor start, long limit, Consumer<List<Match>> action) {
        Optional<Cursor> rest = Optional.of(start);
        long left = limit;
        while (left > 0 && rest.isPresent()) {
            Cursor cursor = rest.get();
            int count = (int) Math.min(left, Parameters.COUNT_MAX);
            Page page = reporting(() -> Page.read(call, filter, cursor, count, 0));
            action.accept(page.matches());
            left -= page.matches().size();
            rest = page.rest();
        }
        return rest;
    }

    private <T> T reporting(Supplier<T> work) {
        try {
            return work.get();
        } catch (CommandException | HttpException failed) {
            throw failedAfter(done, outcome, failed);
        }
    }
}
