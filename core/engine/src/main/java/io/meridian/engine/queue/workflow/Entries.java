// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Ids;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.FailedAttempt;
import io.meridian.engine.queue.workflow.model.History;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.StepRecord;
import java.util.List;
import java.util.Optional;

/** Appends entries to a run's history, each with the message that delivers it, and keeps the records of its steps. */
final class Entries {
    /**
     * Limit (workflows): Run: logged errors | The last {FailedAttempt.KEPT_MAX} per step, with
     * {DestinationResponse.EXCERPT_BYTES} of each response; {STEP_BYTES_MAX} per run | Older ones are dropped; the
     * responses are left out
     */
    private static final int STEP_BYTES_MAX = 4 << 20;

    /** This much of each new message is not reserved, so that ordinary runs continue in a full database. */
    private static final int UNRESERVED_BYTES = 1 << 10;

    private final QueueState queue;
    private final Tables tables;
    private final Runs runs;

    Entries(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.runs = new Runs(queue);
    }

    /** The message for an entry. A run has many, so its headers and its list are only added when one is sent. */
    static MessageSpec messageOf(MessageSpec options) {
        return options.withTarget(options.target().withHeaders(List.of()))
                .withCallbacks(Optional.empty(), Optional.empty());
    }

    /**
     * Reserves the memory of one more message of a run, or throws OOM. Each copies the run's URL, labels and redaction,
     * which the log entry does not contain.
     *
     * @param dataBytes what else is copied for it
     */
    void reserveMessage(Run run, long dataBytes) {
        long bytes =
                Codec.of(MessageSpec.class).encode(messageOf(run.options())).length() + dataBytes;
        if (bytes > UNRESERVED_BYTES) {
            queue.reserve(bytes - UNRESERVED_BYTES);
        }
    }

    /** Appends an entry; throws if the run would become too large. */
    Entry append(Run run, Step step, boolean isPlan, Bytes body, long dueMillis) {
        Entry.Position position = runs.lastEntry(run).position().after(step, isPlan, body);
        QueueError.requireQuota("maxWorkflowRunSize", position.listBytes(), WorkflowLimits.LIST_BYTES_MAX);
        Entry unsent = new Entry("", queue.nowMillis(), dueMillis, step, isPlan, position, body);
        Entry entry = runs.isResumable(run) ? keep(run, unsent) : deliver(run, unsent, 0);
        save(run, step(run, step.id()).withEntry(entry));
        return entry;
    }

    /** Stores a failed run's entry without a message. The SDK still expects an id. */
    private Entry keep(Run run, Entry unsent) {
        long number = queue.nextNumber();
        Entry entry = unsent.deliveredBy(Ids.of("msg_", queue.nonceOf(number), number));
        save(run, entry);
        Key key = Key.of(run.number());
        Ending ending = tables.get(WorkflowTables.ENDINGS, key);
        tables.put(
                WorkflowTables.ENDINGS,
                key,
                new Ending(ending.outcome(), ending.millis(), entry.index() + 1, ending.result()));
        return entry;
    }

    /**
     * Appends the result of a wait or an invocation. No client could be refused here, so a result that is too large
     * fails the run.
     *
     * @param json from {@link #beginResult}
     */
    Optional<Entry> complete(Run run, Step step, JsonWriter json) {
        Bytes body = json.close('}').toBytes();
        if (runs.lastEntry(run).position().after(step, false, body).listBytes() > WorkflowLimits.LIST_BYTES_MAX) {
            overflow(run, step);
            return Optional.empty();
        }
        return Optional.of(append(run, step, false, body, queue.nowMillis()));
    }

    /** Fails a run that has no room for a step's result. */
    void overflow(Run run, Step step) {
        String error = "the result of step " + step.id() + " makes the run larger than " + WorkflowLimits.LIST_BYTES_MAX
                + " bytes";
        recordError(run, step.id(), DestinationResponse.ofError(error));
        if (!runs.isResumable(run)) {
            new Failures(queue).fail(run, error);
        }
    }

    /** Writes a step as the SDK would, and leaves its object open for the result. */
    static JsonWriter beginResult(Step step) {
        return new JsonWriter()
                .open('{')
                .field("stepId", step.id())
                .field("stepName", step.name())
                .field("stepType", step.type())
                .field("concurrent", step.concurrent());
    }

    /** Stores an entry with a new message, which supersedes any earlier one. */
    Entry deliver(Run run, Entry entry, long delayMillis) {
        // An entry that was due at once may have the time of a clock that has been corrected since.
        long ownMillis = entry.dueMillis() > entry.createdMillis() ? entry.dueMillis() : 0;
        long dueMillis = Math.max(ownMillis, queue.nowMillis() + delayMillis);
        Message message = runs.publish(
                run,
                WorkflowLink.Role.ENTRY,
                entry.index(),
                messageOf(run.options()),
                dueMillis,
                entry.step().type().equals("SleepFor"));
        Entry delivered = entry.deliveredBy(message.id());
        save(run, delivered);
        return delivered;
    }

    void save(Run run, Entry entry) {
        tables.put(WorkflowTables.ENTRIES, Key.of(run.history()).then(entry.index()), entry);
    }

    /** Whether the SDK has submitted the step that an entry leads to. */
    boolean hasSuccessor(Run run, Entry entry) {
        StepRecord next = step(run, entry.leadsTo());
        return next.result() != 0 || next.pendingTaskOf(run).isPresent() || (!entry.isPlan() && next.plan() != 0);
    }

    StepRecord step(Run run, int id) {
        return tables.find(WorkflowTables.STEPS, Key.of(run.history()).then(id)).orElseGet(() -> StepRecord.empty(id));
    }

    void save(Run run, StepRecord step) {
        Key key = Key.of(run.history()).then(step.id());
        int before = tables.sizeOf(WorkflowTables.STEPS, key);
        tables.put(WorkflowTables.STEPS, key, step);
        History history = historyOf(run);
        long bytes = history.stepBytes() + tables.sizeOf(WorkflowTables.STEPS, key) - before;
        tables.put(WorkflowTables.HISTORIES, Key.of(run.history()), new History(history.run(), history.users(), bytes));
    }

    void recordError(Run run, int step, DestinationResponse response) {
        boolean hasRoom = !queue.isFull() && historyOf(run).stepBytes() < STEP_BYTES_MAX;
        DestinationResponse kept = hasRoom ? response.excerpt() : response.withoutContent();
        save(run, step(run, step).plus(new FailedAttempt(run.number(), queue.nowMillis(), kept)));
    }

    private History historyOf(Run run) {
        return tables.get(WorkflowTables.HISTORIES, Key.of(run.history()));
    }
}
