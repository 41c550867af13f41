// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.grpc.Status;
import io.meridian.rpc.Broadcast;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;

/**
 * What all nodes answered to one request, sorted by node.
 *
 * @param unresponsive the remaining nodes, each with the reason for an operator
 */
public record NodeAnswers<R>(Map<String, R> replies, Map<String, String> unresponsive) {
    /** Blocks until all nodes have responded or the timeout has elapsed. */
    static <R> NodeAnswers<R> await(Broadcast<R> sent, Duration timeout) {
        Broadcast.Results<R> results;
        try {
            results = sent.await(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            results = sent.results();
        }
        Map<String, String> silent = new TreeMap<>();
        results.failures().forEach((node, failure) -> silent.put(node, describe(failure, timeout)));
        return new NodeAnswers<>(new TreeMap<>(results.replies()), silent);
    }

    private static String describe(Throwable failure, Duration timeout) {
        Status status = Status.fromThrowable(failure);
        if (failure instanceof TimeoutException || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "it does not respond within " + timeout.toSeconds() + " s";
        }
        return status.getCode() == Status.Code.UNIMPLEMENTED
                ? "its version does not support diagnostics"
                : "it does not respond: " + status.getDescription();
    }
}
