// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.MessageSpec;
import java.util.Optional;

/**
 * One execution of a workflow.
 *
 * @param id chosen by the client; a later run may have the same
 * @param history the number of its {@link History}
 * @param options the URL, headers and options of its deliveries, without a body
 * @param fetchesLazily whether its SDK can fetch a list of entries that is too large to deliver
 * @param isProvisional whether the SDK is asked to repeat the start with its own settings
 */
public record Run(
        long number,
        String id,
        long createdMillis,
        long history,
        String firstMessageId,
        MessageSpec options,
        boolean fetchesLazily,
        boolean isProvisional,
        Optional<Invoker> invoker) {
    /**
     * The step of another run that started this one, and waits for its result.
     *
     * @param depth how many runs are above this one
     */
    public record Invoker(long history, int step, int depth, String id, String url, long createdMillis) {}

    public String url() {
        return options.target().url();
    }

    public Run with(MessageSpec other, boolean provisional) {
        return new Run(number, id, createdMillis, history, firstMessageId, other, fetchesLazily, provisional, invoker);
    }
}
