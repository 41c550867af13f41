// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Ids;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.engine.queue.workflow.model.Task;
import java.util.List;
import java.util.Optional;

/** Creates runs: by a trigger, by another run's invocation, and from the dead-letter queue. */
final class Starts {
    private static final String CONTENT_TYPE = "Content-Type";

    private final QueueState queue;
    private final Tables tables;
    private final Runs runs;
    private final Entries entries;

    Starts(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.runs = new Runs(queue);
        this.entries = new Entries(queue);
    }

    /** Starts a run, unless one with its id is live or the publication is a duplicate. */
    Receipt trigger(Start start) {
        Optional<Run> live = runs.findLive(start.runId());
        if (start.handshake() == Start.Handshake.ANSWERED) {
            return confirm(live, start);
        }
        if (live.isPresent()) {
            return new Receipt(live.get().firstMessageId(), live.get().url(), true);
        }
        queue.requireMemory();
        return create(start, Optional.empty());
    }

    /** Replaces a provisional run's payload and its type by the SDK's, and delivers it again. */
    private Receipt confirm(Optional<Run> live, Start start) {
        MessageSpec given = start.publication().spec();
        Run run = live.filter(Run::isProvisional)
                .filter(found ->
                        runs.hasBeenSent(found) && runs.lastEntry(found).index() == 0)
                .orElse(null);
        if (run == null) {
            return new Receipt(
                    live.map(Run::firstMessageId).orElse(""), given.target().url(), true);
        }
        WorkflowLimits.requireMemoryToContinue(queue);
        QueueError.requireQuota(
                "maxMessageSize", given.body().length(), queue.limits().messageBytes());
        Target target = run.options().target();
        List<Header> type = given.target().headers().stream()
                .filter(header -> header.name().equalsIgnoreCase(CONTENT_TYPE))
                .toList();
        run = run.with(run.options().withTarget(target.withHeaders(Header.merged(target.headers(), type))), false);
        runs.save(run);
        Entry entry = entries.deliver(run, payloadEntry("", given.body(), queue.nowMillis()), 0);
        WorkflowLimits.requireHeadroom(queue);
        return new Receipt(entry.messageId(), run.url(), false);
    }

    /** Starts a child. */
    Run invoke(Run parent, Step step, Start start) {
        int depth = parent.invoker().map(Run.Invoker::depth).orElse(0) + 1;
        QueueError.requireQuota("maxInvokeDepth", depth, WorkflowLimits.INVOKE_DEPTH_MAX);
        if (runs.findLive(start.runId()).isPresent()) {
            throw QueueError.PRECONDITION.because(
                    "cannot invoke workflow run " + start.runId() + ", because a run with that id has not ended");
        }
        var _ = create(
                new Start(start.runId(), start.publication(), start.fetchesLazily(), Start.Handshake.NONE),
                Optional.of(new Run.Invoker(
                        parent.history(), step.id(), depth, parent.id(), parent.url(), parent.createdMillis())));
        return runs.latest(start.runId()).orElseThrow();
    }

    private Receipt create(Start start, Optional<Run.Invoker> invoker) {
        MessageSpec given = start.publication().spec();
        Entry.Position position = Entry.Position.ofPayload(given.body());
        QueueError.requireQuota(
                "maxMessageSize", given.body().length(), queue.limits().messageBytes());
        QueueError.requireQuota("maxWorkflowRunSize", position.listBytes(), WorkflowLimits.LIST_BYTES_MAX);
        long number = queue.nextNumber();
        MessageSpec options = given.withBody(Bytes.EMPTY).withCallbacks(Optional.empty(), given.failureCallback());
        MessageSpec first =
                Entries.messageOf(options).withWorkflow(new WorkflowLink(number, WorkflowLink.Role.ENTRY, 0));
        Publication publication = start.publication().withSpec(first);
        Receipt receipt = invoker.isPresent()
                ? publishChild(publication)
                : queue.publisher().publish(publication).getFirst();
        if (receipt.isDuplicate()) {
            return receipt;
        }
        given.failureCallback()
                .ifPresent(callback -> queue.publisher().checkQuotas(callback.target(), callback.delayMillis()));
        tables.put(WorkflowTables.UNSENT, Key.of(number), predecessorOf(start.runId()));
        Run run = new Run(
                number,
                start.runId(),
                queue.nowMillis(),
                number,
                receipt.messageId(),
                options.withQueue(""),
                start.fetchesLazily(),
                start.handshake() == Start.Handshake.REQUESTED,
                invoker);
        runs.add(run);
        runs.track(run, Message.numberOf(receipt.messageId()));
        entries.save(
                run,
                payloadEntry(
                        receipt.messageId(), given.body(), start.publication().dueMillis(queue.nowMillis())));
        WorkflowLimits.requireHeadroom(queue);
        return receipt;
    }

    /** A child is a step of its parent: it is recorded once anyway, and has passed the daily quota for steps. */
    private Receipt publishChild(Publication publication) {
        long dueMillis = publication.dueMillis(queue.nowMillis());
        queue.publisher().checkQuotas(publication.spec().target(), dueMillis - queue.nowMillis());
        Message message = queue.messages().add(publication.spec(), dueMillis, publication.notBeforeMillis() == 0);
        return new Receipt(message.id(), "", false);
    }

    /** The last run with an id that has been delivered, and whose function may therefore still be running. */
    private long predecessorOf(String id) {
        return runs.latest(id)
                .map(run ->
                        tables.find(WorkflowTables.UNSENT, Key.of(run.number())).orElse(run.number()))
                .orElse(0L);
    }

    private Entry payloadEntry(String messageId, Bytes payload, long dueMillis) {
        return new Entry(
                messageId,
                queue.nowMillis(),
                dueMillis,
                Step.INITIAL,
                false,
                Entry.Position.ofPayload(payload),
                payload);
    }

    /** Starts a new run with a failed run's payload. */
    Run restart(Run failed, OptionChanges changes, long delayMillis) {
        String id = newId();
        MessageSpec spec =
                changes.applyTo(failed.options()).withBody(runs.entry(failed, 0).body());
        Publication publication = new Publication(spec, delayMillis, 0, Optional.empty());
        var _ = create(new Start(id, publication, failed.fetchesLazily(), Start.Handshake.NONE), Optional.empty());
        return runs.latest(id).orElseThrow();
    }

    /** Starts a new run that continues a failed run's history, and delivers each entry again that has no successor. */
    Run resume(Run failed, OptionChanges changes, long delayMillis) {
        MessageSpec options = changes.applyTo(failed.options());
        queue.publisher().checkQuotas(options, queue.nowMillis() + delayMillis);
        Run run = new Run(
                queue.nextNumber(),
                newId(),
                queue.nowMillis(),
                failed.history(),
                failed.firstMessageId(),
                options,
                failed.fetchesLazily(),
                false,
                failed.invoker());
        runs.add(run);
        List<Entry> open = entriesWithoutResult(run);
        if (queue.isAtLevel4()) {
            new Calls(queue).takeOver(failed, run);
            new Waits(queue).takeOver(failed, run);
        }
        for (Entry entry : open) {
            StepRecord next = entries.step(run, entry.leadsTo());
            Optional<Task> invocation = next.task().filter(this::hasChildToReport);
            if (invocation.isPresent()) {
                entries.save(run, next.with(invocation.get().takenOverBy(run)));
            } else if (!queue.isAtLevel4() || !entries.hasSuccessor(run, entry)) {
                entries.reserveMessage(run, 0);
                if (!queue.isAtLevel4() || !isInFlight(entry)) {
                    var _ = entries.deliver(run, entry, delayMillis);
                }
            }
        }
        WorkflowLimits.requireHeadroom(queue);
        return run;
    }

    /** Whether an entry's step may still be executing. {@link RunMessages} delivers it again if it produces nothing. */
    private boolean isInFlight(Entry entry) {
        return queue.messages()
                .find(entry.messageId())
                .filter(stored -> stored.progress().stage() == Progress.Stage.ACTIVE)
                .isPresent();
    }

    /** The open plans, or else the last entry. */
    private List<Entry> entriesWithoutResult(Run run) {
        Entry last = runs.lastEntry(run);
        if (last.position().openSteps() == 0) {
            return List.of(last);
        }
        Key history = Key.of(run.history());
        return tables.descending(WorkflowTables.STEPS, history, history.end())
                .map(Tables.Row::value)
                .filter(step -> step.plan() != 0 && step.result() == 0)
                .limit(last.position().openSteps())
                .map(step -> runs.entry(run, step.plan()))
                .toList()
                .reversed();
    }

    /** Whether a task's child is still to deliver its result, so that it must not be invoked a second time. */
    private boolean hasChildToReport(Task task) {
        return task.child()
                .map(child -> Key.of(child.number()))
                .flatMap(key ->
                        tables.find(WorkflowTables.LIVE, key).or(() -> tables.find(WorkflowTables.CLOSING_RUNS, key)))
                .isPresent();
    }

    private String newId() {
        long number = queue.nextNumber();
        return Ids.of("wfr_", queue.nonceOf(number), number);
    }
}
