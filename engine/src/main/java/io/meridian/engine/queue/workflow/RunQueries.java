// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.inspect.Filter;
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

/** Reads runs and their histories, a bounded slice at a time. */
public final class RunQueries {
    private RunQueries() {}

    /** Which runs a search visits. */
    public enum Scope {
        ALL,
        LIVE,
        DEAD
    }

    /** Where a search continues: after the row with this key. */
    public record Cursor(Bytes key) {}

    /** A run that a search has found, with the cursor that continues after it. */
    public record Match(RunView view, Cursor cursor) {}

    /** A slice of a search. It may have no matches and yet a cursor. */
    public record Slice(List<Match> matches, Optional<Cursor> next) {}

    /** Finds runs, in the order of their start or, in the dead-letter queue, of their failure. */
    public record SearchRuns(Scope scope, RunFilter filter, boolean isEarliestFirst, Optional<Cursor> after, int count)
            implements QueueOperation.Read<Slice> {
        @Override
        public Slice run(QueueState queue) {
            Runs runs = new Runs(queue);
            Set<Long> owners = ownersOfMessages(queue);
            List<Match> matches = new ArrayList<>();
            Optional<Cursor> last = Optional.empty();
            long bytes = 0;
            int visited = 0;
            for (Iterator<Tables.Row<Long>> rows = candidates(queue.tables()).iterator(); rows.hasNext(); visited++) {
                if (matches.size() >= count
                        || visited >= WorkflowLimits.ROWS_MAX / 2
                        || bytes >= WorkflowLimits.SLICE_BYTES) {
                    return new Slice(matches, last);
                }
                Tables.Row<Long> row = rows.next();
                last = Optional.of(new Cursor(row.key().bytes()));
                if (filter.common().restricts(Filter.Field.MESSAGE_ID) && !owners.contains(row.value())) {
                    continue;
                }
                RunView view = runs.viewOf(runs.get(row.value()));
                long millis = scope == Scope.DEAD
                        ? row.key().firstNumber()
                        : view.run().createdMillis();
                if (filter.common().covers(millis) && filter.matches(view)) {
                    matches.add(new Match(view, last.get()));
                    bytes += sizeOf(queue.tables(), Key.of(row.value()));
                }
            }
            return new Slice(matches, Optional.empty());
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

        private Stream<Tables.Row<Long>> candidates(Tables tables) {
            if (scope == Scope.DEAD) {
                return rows(tables, WorkflowTables.DEAD, Key.ROOT);
            }
            if (filter.ids().size() == 1) {
                return rows(tables, WorkflowTables.RUN_IDS, Key.of(filter.ids().getFirst()))
                        .filter(row -> scope == Scope.ALL
                                || tables.find(WorkflowTables.LIVE, Key.of(row.value()))
                                        .isPresent());
            }
            return scope == Scope.LIVE || filter.states().equals(List.of(RunView.STARTED))
                    ? rows(tables, WorkflowTables.LIVE, Key.ROOT)
                    : rows(tables, WorkflowTables.RUNS, Key.ROOT)
                            .map(row -> new Tables.Row<>(row.key(), row.value().number()));
        }

        private <V> Stream<Tables.Row<V>> rows(Tables tables, Table<V> table, Key prefix) {
            Optional<Key> seen = after.map(cursor -> Key.ofBytes(cursor.key));
            return isEarliestFirst
                    ? tables.ascending(table, seen.map(Key::next).orElse(prefix), prefix.end())
                    : tables.descending(table, prefix, seen.orElse(prefix.end()));
        }

        private static long sizeOf(Tables tables, Key run) {
            return Stream.of(WorkflowTables.RUNS, WorkflowTables.ENDINGS, WorkflowTables.FAILURES)
                    .mapToLong(table -> tables.sizeOf(table, run))
                    .sum();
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

    /** The first of the entries in a range of indexes; none if the run has been removed. */
    public record ReadEntries(long run, int from, int until) implements QueueOperation.Read<List<Entry>> {
        @Override
        public List<Entry> run(QueueState queue) {
            return sliceOf(queue, WorkflowTables.ENTRIES, run, from, until).rows;
        }
    }

    /** Some of a history's step records, and whether further ones follow. */
    public record StepSlice(List<StepRecord> steps, boolean hasMore) {}

    /** The first of the step records from an id on. */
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
