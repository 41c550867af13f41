// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Target;
import java.util.List;
import java.util.Optional;

/** Replaces some of a run's options: on a resume or restart, and in each step of an SDK that repeats them there. */
public record OptionChanges(
        Optional<Integer> retries,
        Optional<String> retryDelay,
        Optional<FlowControl> flowControl,
        Optional<Callback> failureCallback,
        List<String> labels) {
    public static final OptionChanges NONE =
            new OptionChanges(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of());

    public MessageSpec applyTo(MessageSpec options) {
        Target target = options.target();
        return options.withTarget(
                        target.withRetries(retries.orElse(target.retries()), retryDelay.orElse(target.retryDelay())))
                .withFlowControl(flowControl.or(options::flowControl))
                .withCallbacks(Optional.empty(), failureCallback.or(options::failureCallback))
                .withLabels(labels.isEmpty() ? options.labels() : labels);
    }
}
