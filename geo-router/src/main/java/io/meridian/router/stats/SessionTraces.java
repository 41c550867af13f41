// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Environment;
import io.meridian.router.common.ReplySink;
import io.meridian.router.trace.Trace;
import io.meridian.router.trace.Tracer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Traces a sample of one session's commands, on a node that exports traces. Confined to the event loop. */
public final class SessionTraces {
    private final Environment environment;
    private final Tracer nodeTracer;
    private final ClientState clientState;
    private Tracer tracer;
    // The trace of the command being offered; null if it is not sampled, and between commands.
    private @Nullable OpenTrace offered;

    /** The trace of an unanswered command. */
    public static final class OpenTrace {
        private Optional<Trace.Trip> trip = Optional.empty();

        public void record(Trace.Trip roundTrip) {
            trip = Optional.of(roundTrip);
        }
    }

    public SessionTraces(Tracer nodeTracer, ClientState clientState, Environment environment) {
        this.nodeTracer = nodeTracer;
        this.clientState = clientState;
        this.environment = environment;
        this.tracer = nodeTracer;
    }

    /** Makes the next commands part of a caller's trace, or of none if there is no parent. */
    public void within(@Nullable String traceparent, @Nullable String tracestate) {
        tracer = traceparent == null ? nodeTracer : nodeTracer.within(traceparent, tracestate);
    }

    /** Wraps the sink of an offered command if it is sampled. A command that is not accepted leaves no trace. */
    public ReplySink sampling(Spec command, ReplySink sink, long waitedNanos) {
        Tracer to = tracer;
        if (!to.samples()) {
            return sink;
        }
        OpenTrace open = new OpenTrace();
        offered = open;
        String database = clientState.database().orElse("");
        String client = clientState.caller().address();
        long startNanos = environment.stopwatchNanos() - waitedNanos;
        return reply -> {
            String error = reply instanceof Reply.Failure failure ? codeOf(command, failure) : "";
            String name = command.name().replace('|', ' ');
            to.add(new Trace(name, database, client, startNanos, environment.stopwatchNanos(), error, open.trip));
            sink.reply(reply);
        };
    }

    /** A script's error can start with any text, including a stored value. */
    private static String codeOf(Spec command, Reply.Failure failure) {
        return command.has(Flag.RUNS_COMMANDS) && failure.kind() == FailureKind.OTHER ? "ERR" : failure.code();
    }

    public @Nullable OpenTrace offered() {
        return offered;
    }

    public void offerEnded() {
        offered = null;
    }
}
