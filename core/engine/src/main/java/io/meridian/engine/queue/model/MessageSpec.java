// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a publisher says about a message, except when it is due.
 *
 * @param queue the FIFO queue, which is created if it is missing
 */
public record MessageSpec(
        Target target,
        Bytes body,
        Origin origin,
        String queue,
        Optional<FlowControl> flowControl,
        Optional<Callback> callback,
        Optional<Callback> failureCallback,
        List<String> labels,
        Redacted redacted,
        Optional<WorkflowLink> workflow) {
    public static MessageSpec of(Target target, Bytes body) {
        return new MessageSpec(
                target,
                body,
                Origin.NONE,
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Redacted.NONE,
                Optional.empty());
    }

    /** Whether an attempt can make the queue store more data, so that the whole response is needed. */
    public boolean hasFollowUp() {
        return callback.isPresent() || failureCallback.isPresent() || workflow.isPresent();
    }

    public MessageSpec withTarget(Target other) {
        return new MessageSpec(
                other, body, origin, queue, flowControl, callback, failureCallback, labels, redacted, workflow);
    }

    public MessageSpec withBody(Bytes other) {
        return new MessageSpec(
                target, other, origin, queue, flowControl, callback, failureCallback, labels, redacted, workflow);
    }

    public MessageSpec withOrigin(Origin other) {
        return new MessageSpec(
                target, body, other, queue, flowControl, callback, failureCallback, labels, redacted, workflow);
    }

    public MessageSpec withQueue(String other) {
        return new MessageSpec(
                target, body, origin, other, flowControl, callback, failureCallback, labels, redacted, workflow);
    }

    public MessageSpec withFlowControl(Optional<FlowControl> other) {
        return new MessageSpec(
                target, body, origin, queue, other, callback, failureCallback, labels, redacted, workflow);
    }

    public MessageSpec withCallbacks(Optional<Callback> always, Optional<Callback> onFailure) {
        return new MessageSpec(target, body, origin, queue, flowControl, always, onFailure, labels, redacted, workflow);
    }

    public MessageSpec withLabels(List<String> others) {
        return new MessageSpec(
                target, body, origin, queue, flowControl, callback, failureCallback, others, redacted, workflow);
    }

    public MessageSpec withRedacted(Redacted fields) {
        return new MessageSpec(
                target, body, origin, queue, flowControl, callback, failureCallback, labels, fields, workflow);
    }

    public MessageSpec withWorkflow(WorkflowLink link) {
        return new MessageSpec(
                target,
                body,
                origin,
                queue,
                flowControl,
                callback,
                failureCallback,
                labels,
                redacted,
                Optional.of(link));
    }
}
