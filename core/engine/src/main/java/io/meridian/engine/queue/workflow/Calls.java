// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.CallbackMessages;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.StepRecord;
import java.util.List;

/** Brings the response to a call to the workflow, whose SDK submits it as the step's result, also across a failure. */
final class Calls {
    private static final List<Header> JSON = List.of(new Header("Content-Type", "application/json"));

    private final QueueState queue;
    private final Tables tables;
    private final Runs runs;
    private final Entries entries;

    record KeptResponse(int step, MessageSpec report) {}

    Calls(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.runs = new Runs(queue);
        this.entries = new Entries(queue);
    }

    /** The message with a call's response. It lacks the run's URL and options. */
    static MessageSpec reportOf(StoredMessage call, DestinationResponse last) {
        // The SDK ignores a failure with retries left, so a call that has stopped early must report that it has none.
        MessageSpec exhausted = call.spec()
                .withTarget(call.spec().target().withRetries(call.progress().retried(), ""));
        Message source = call.message().withSpec(exhausted);
        Bytes body = CallbackMessages.beginBody(new StoredMessage(source, call.progress()), last, Bytes.EMPTY)
                .close('}')
                .toBytes();
        Callback given = call.spec().callback().orElseThrow();
        List<Header> headers = Header.merged(given.target().headers(), JSON);
        return CallbackMessages.of(new Callback(given.target().withHeaders(headers), 0), call.spec(), body);
    }

    void report(Run run, int step, MessageSpec report) {
        MessageSpec options = run.options();
        MessageSpec spec = report.withTarget(
                        options.target().withHeaders(report.target().headers()))
                .withFlowControl(options.flowControl())
                .withLabels(options.labels());
        var _ = runs.publish(run, WorkflowLink.Role.CALL_RESULT, step, spec, queue.nowMillis());
    }

    /** Keeps the response that a finished message of a resumable run has, unless its step has a result. */
    void keepResponse(Run run, StoredMessage stored, DestinationResponse last) {
        WorkflowLink link = stored.spec().workflow().orElseThrow();
        boolean isReport = link.role() == WorkflowLink.Role.CALL_RESULT;
        boolean isAnswered =
                link.role() == WorkflowLink.Role.CALL && stored.progress().stage() != Progress.Stage.CANCELED;
        if ((isReport || isAnswered) && entries.step(run, link.entry()).result() == 0) {
            tables.put(
                    WorkflowTables.KEPT_RESPONSES,
                    Key.of(run.history()).then(link.entry()),
                    new KeptResponse(link.entry(), isReport ? stored.spec() : reportOf(stored, last)));
        }
    }

    /** Gives a failed run's unfinished calls, and its kept responses, to the run that resumes it. */
    void takeOver(Run failed, Run run) {
        for (Tables.Row<Long> row :
                tables.rows(WorkflowTables.MESSAGES, Key.of(failed.number())).toList()) {
            StoredMessage stored = queue.messages().find(row.value()).orElseThrow();
            WorkflowLink link = stored.spec().workflow().orElseThrow();
            if (link.role() != WorkflowLink.Role.ENTRY
                    && !stored.progress().isCancelRequested()
                    && takeTask(run, link.entry())) {
                tables.remove(WorkflowTables.MESSAGES, row.key());
                runs.track(run, row.value());
                queue.messages().relink(stored.message(), new WorkflowLink(run.number(), link.role(), link.entry()));
            }
        }
        Key history = Key.of(run.history());
        for (Tables.Row<KeptResponse> row :
                tables.rows(WorkflowTables.KEPT_RESPONSES, history).toList()) {
            tables.remove(WorkflowTables.KEPT_RESPONSES, row.key());
            if (takeTask(run, row.value().step())) {
                report(run, row.value().step(), row.value().report());
            }
        }
    }

    /** Returns false if the step has its result already. */
    private boolean takeTask(Run run, int id) {
        StepRecord step = entries.step(run, id);
        if (step.result() == 0) {
            entries.save(run, step.with(step.task().orElseThrow().takenOverBy(run)));
        }
        return step.result() == 0;
    }
}
