// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.History;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import java.util.Optional;

/** Finds runs, keeps track of their messages, and ends them. */
final class Runs {
    private final QueueState queue;
    private final Tables tables;

    Runs(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    Optional<Run> find(long number) {
        return tables.find(WorkflowTables.RUNS, Key.of(number));
    }

    Run get(long number) {
        return tables.get(WorkflowTables.RUNS, Key.of(number));
    }

    /** The newest run with an id. Only that one can be live. */
    Optional<Run> latest(String id) {
        return tables.descending(WorkflowTables.RUN_IDS, Key.of(id), Key.of(id).end())
                .findFirst()
                .map(row -> get(row.value()));
    }

    Optional<Run> findLive(String id) {
        return latest(id).filter(this::isLive);
    }

    /** The run that takes a history's results and events: its latest, if that is live or {@link #isResumable}. */
    Optional<Run> findOpenOf(long history) {
        return tables.find(WorkflowTables.HISTORIES, Key.of(history))
                .flatMap(found -> find(found.run()))
                .filter(run -> isLive(run) || isResumable(run));
    }

    /** The run that takes what is sent to this one: itself, or the run that has resumed it. */
    Optional<Run> findOpenFor(Run run) {
        return queue.isAtLevel4() ? findOpenOf(run.history()) : Optional.of(run).filter(this::isLive);
    }

    /** Whether a run is a dead letter that keeps results and events for its resumption, as it does from level 4. */
    boolean isResumable(Run run) {
        return queue.isAtLevel4()
                && tables.find(WorkflowTables.FAILURES, Key.of(run.number()))
                        .filter(Failure::isDeadLetter)
                        .isPresent();
    }

    boolean isLive(Run run) {
        return tables.find(WorkflowTables.LIVE, Key.of(run.number())).isPresent();
    }

    /** Whether a delivery of the run has begun. Until then, a step with its id can only come from an earlier run. */
    boolean hasBeenSent(Run run) {
        return tables.find(WorkflowTables.UNSENT, Key.of(run.number())).isEmpty();
    }

    RunView viewOf(Run run) {
        Key key = Key.of(run.number());
        Optional<Ending> ending = tables.find(WorkflowTables.ENDINGS, key);
        int entries = ending.map(Ending::entries).orElseGet(() -> lastEntry(run).index() + 1);
        return new RunView(run, entries, ending, tables.find(WorkflowTables.FAILURES, key));
    }

    /** The last entry of the run's history. */
    Entry lastEntry(Run run) {
        Key history = Key.of(run.history());
        return tables.descending(WorkflowTables.ENTRIES, history, history.end())
                .findFirst()
                .orElseThrow()
                .value();
    }

    Entry entry(Run run, int index) {
        return tables.get(WorkflowTables.ENTRIES, Key.of(run.history()).then(index));
    }

    void save(Run run) {
        tables.put(WorkflowTables.RUNS, Key.of(run.number()), run);
    }

    /** Stores a new, live run, and makes it the latest user of its history. */
    void add(Run run) {
        Key key = Key.of(run.number());
        save(run);
        tables.put(WorkflowTables.RUN_IDS, Key.of(run.id()).then(run.number()), run.number());
        tables.put(WorkflowTables.LIVE, key, run.number());
        History before =
                tables.find(WorkflowTables.HISTORIES, Key.of(run.history())).orElse(new History(0, 0, 0));
        tables.put(
                WorkflowTables.HISTORIES,
                Key.of(run.history()),
                new History(run.number(), before.users() + 1, before.stepBytes()));
    }

    /** Publishes a message that belongs to a run. */
    Message publish(Run run, WorkflowLink.Role role, int position, MessageSpec spec, long dueMillis) {
        return publish(run, role, position, spec, dueMillis, false);
    }

    /** @param isDelayed see {@link Message#isDelayed} */
    Message publish(
            Run run, WorkflowLink.Role role, int position, MessageSpec spec, long dueMillis, boolean isDelayed) {
        Message message = queue.messages()
                .add(spec.withWorkflow(new WorkflowLink(run.number(), role, position)), dueMillis, isDelayed);
        track(run, message.number());
        return message;
    }

    void track(Run run, long message) {
        tables.put(WorkflowTables.MESSAGES, Key.of(run.number()).then(message), message);
    }

    /** Whether one of a run's messages is being delivered, so that its function may still submit a step. */
    boolean isDelivering(long run) {
        return tables.rows(WorkflowTables.MESSAGES, Key.of(run))
                .limit(WorkflowLimits.ROWS_MAX)
                .flatMap(row -> queue.messages().find(row.value()).stream())
                .anyMatch(stored -> stored.progress().stage() == Progress.Stage.ACTIVE);
    }

    /**
     * Ends a live run in constant time. {@link Cleanup} removes its messages and waiters and tells its invoker, in
     * bounded steps and without recursion.
     */
    void end(Run run, Ending.Outcome outcome, Bytes result) {
        Key key = Key.of(run.number());
        tables.remove(WorkflowTables.LIVE, key);
        tables.remove(WorkflowTables.MEMORY_WAITS, key);
        tables.put(
                WorkflowTables.ENDINGS,
                key,
                new Ending(outcome, queue.nowMillis(), lastEntry(run).index() + 1, result));
        Cleanup.close(queue, run.number());
    }
}
