// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.SearchMessages;
import io.meridian.engine.queue.inspect.SearchResult;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.StepRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads runs and their histories, a bounded slice at a time.
 *
 * <p>Limit (workflows): Page of runs | {Parameters.COUNT_MAX} runs; no further one after {Page.BYTES_MAX} of stored
 * data, or after {Page.READS_MAX} reads of {WorkflowLimits.ROWS_MAX / 2} runs if it has any | It has a cursor
 */
public final class RunQueries {
    private RunQueries() {}

    /** What one {@link SearchRuns} has found. */
    public record RunSlice(List<RunView> matches, long bytes, Optional<Cursor> rest, boolean isFull)
            implements SearchResult<RunView> {}

    /**
     * Reads the next slice of a list of runs, by the rules of {@link SearchMessages}.
     *
     * @param countsSteps whether the caller goes on to read each run's steps, so that they count towards the bytes
     */
    public record SearchRuns(RunFilter filter, Cursor cursor, int count, long bytesMax, boolean countsSteps)
            implements QueueOperation.Read<RunSlice> {
        @Override
        public RunSlice run(QueueState queue) {
            Cursor bound = cursor.boundTo(queue, WorkflowTables.DEAD);
            Set<Long> owners = ownersOfMessages(queue);
            List<RunView> matches = new ArrayList<>();
            long bytes = 0;
            int visited = 0;
            for (Iterator<Key> keys = candidates(queue.tables(), bound).iterator(); keys.hasNext(); ) {
                Key key = keys.next();
                if (++visited > WorkflowLimits.ROWS_MAX / 2) {
                    return new RunSlice(matches, bytes, Optional.of(bound.resumingAt(key)), false);
                }
                Optional<RunView> match = matchAt(queue, key, bound, owners);
                if (match.isEmpty()) {
                    continue;
                }
                if (matches.size() >= count || bytes >= bytesMax) {
                    return new RunSlice(matches, bytes, Optional.of(bound.resumingAt(key)), true);
                }
                matches.add(match.get());
                bytes += bytesOf(queue, match.get());
            }
            return new RunSlice(matches, bytes, Optional.empty(), false);
        }

        private boolean listsDead() {
            return cursor.listing() == Listing.DEAD_RUNS;
        }

        private Optional<RunView> matchAt(QueueState queue, Key key, Cursor bound, Set<Long> owners) {
            long number = listsDead() ? queue.tables().get(WorkflowTables.DEAD, key) : key.firstNumber();
            if (number > bound.lastNumber()
                    || (filter.common().restricts(Filter.Field.MESSAGE_ID) && !owners.contains(number))) {
                return Optional.empty();
            }
            Runs runs = new Runs(queue);
            RunView view = runs.viewOf(runs.get(number));
            long millis = listsDead() ? key.firstNumber() : view.run().createdMillis();
            return filter.common().covers(millis) && filter.matches(view) ? Optional.of(view) : Optional.empty();
        }

        private Set<Long> ownersOfMessages(QueueState queue) {
            return filter.common().valuesOf(Filter.Field.MESSAGE_ID).stream()
                    .flatMap(id -> queue
                            .messages()
                            .find(id)
                            .flatMap(stored -> stored.spec().workflow())
                            .stream())
                    .map(WorkflowLink::run)
                    .collect(Collectors.toSet());
        }

        private Stream<Key> candidates(Tables tables, Cursor bound) {
            if (listsDead()) {
                return bound.keysOf(
                        tables,
                        WorkflowTables.DEAD,
                        Key.of(filter.common().fromMillis()),
                        Key.of(filter.common().toMillis()).end());
            }
            if (filter.ids().size() == 1) {
                return bound.keysIn(
                        tables, WorkflowTables.RUN_IDS, Key.of(filter.ids().getFirst()));
            }
            Table<?> table =
                    filter.states().equals(List.of(RunView.STARTED)) ? WorkflowTables.LIVE : WorkflowTables.RUNS;
            return bound.keysOf(tables, table, Key.ROOT, Key.ROOT.end());
        }

        /** A dead letter is shown with its run's payload. */
        private long bytesOf(QueueState queue, RunView view) {
            Tables tables = queue.tables();
            Run run = view.run();
            long bytes = Stream.of(WorkflowTables.RUNS, WorkflowTables.ENDINGS, WorkflowTables.FAILURES)
                    .mapToLong(table -> tables.sizeOf(table, Key.of(run.number())))
                    .sum();
            Runs runs = new Runs(queue);
            if (countsSteps) {
                return bytes
                        + runs.entry(run, view.entries() - 1).position().listBytes()
                        + tables.get(WorkflowTables.HISTORIES, Key.of(run.history()))
                                .stepBytes();
            }
            return listsDead() ? bytes + runs.entry(run, 0).position().listBytes() : bytes;
        }
    }

    /** The newest run with an id. */
    public record ReadRun(String id) implements QueueOperation.Read<Optional<RunView>> {
        @Override
        public Optional<RunView> run(QueueState queue) {
            Runs runs = new Runs(queue);
            return runs.latest(id).map(runs::viewOf);
        }
    }

    /** Reads a slice from the start of a range of entries; empty if the run has been removed. */
    public record ReadEntries(long run, int from, int until) implements QueueOperation.Read<List<Entry>> {
        @Override
        public List<Entry> run(QueueState queue) {
            return sliceOf(queue, WorkflowTables.ENTRIES, run, from, until).rows;
        }
    }

    /** Some of a history's step records, and whether further ones follow. */
    public record StepSlice(List<StepRecord> steps, boolean hasMore) {}

    /** Reads a slice of the step records, starting at an id. */
    public record ReadSteps(long run, int from) implements QueueOperation.Read<StepSlice> {
        @Override
        public StepSlice run(QueueState queue) {
            Part<StepRecord> part = sliceOf(queue, WorkflowTables.STEPS, run, from, Integer.MAX_VALUE);
            return new StepSlice(part.rows, part.hasMore);
        }
    }

    private record Part<V>(List<V> rows, boolean hasMore) {}

    private static <V> Part<V> sliceOf(QueueState queue, Table<V> table, long run, int from, int until) {
        Key history = Key.of(new Runs(queue).find(run).map(Run::history).orElse(0L));
        Iterator<Tables.Row<V>> rows = queue.tables()
                .ascending(table, history.then(from), history.then(until))
                .iterator();
        List<V> values = new ArrayList<>();
        long bytes = 0;
        while (values.size() < WorkflowLimits.ROWS_MAX && bytes < WorkflowLimits.SLICE_BYTES && rows.hasNext()) {
            Tables.Row<V> row = rows.next();
            values.add(row.value());
            bytes += queue.tables().sizeOf(table, row.key());
        }
        return new Part<>(values, rows.hasNext());
    }
}
