// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.trace;

import io.meridian.router.trace.Trace;
import io.meridian.router.trace.Tracer;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples commands and exports their spans to a collector over OTLP/HTTP. Thread-safe. */
public final class OtlpTracer implements Tracer, AutoCloseable {
    /**
     * Limit (diagnostics): Traces | {TRACES_PER_SECOND_MAX} commands per second; {SPANS_WAITING_MAX} queued spans |
     * Dropped
     *
     * <p>A cap is needed because any HTTP client can ask for all its commands to be traced.
     */
    static final int TRACES_PER_SECOND_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OtlpTracer.class);
    private static final int SPANS_WAITING_MAX = 8_192;
    private static final Duration SEND_EVERY = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private static final TextMapGetter<Map<String, String>> HEADERS =
            (headers, name) -> headers == null ? null : headers.get(name);

    private final SdkTracerProvider upstream;
    private final Spans spans;
    private final int oneIn;

    // Guarded by the monitor: the second in which the last trace ended, and the number of traces in it.
    private long second;
    private int traces;

    /** Identifies the node in its spans. */
    public record Service(String cluster, String region, String node, String version) {}

    /**
     * Starts exporting; the collector need not be reachable.
     *
     * @param oneIn samples one in this many commands that have no parent trace; 0 for none
     */
    public static OtlpTracer start(URI endpoint, int oneIn, Service service) {
        return new OtlpTracer(
                OtlpHttpSpanExporter.builder().setEndpoint(endpoint.toString()).build(), oneIn, service);
    }

    OtlpTracer(SpanExporter exporter, int oneIn, Service service) {
        this.oneIn = oneIn;
        this.upstream = SdkTracerProvider.builder()
                .addResource(Resource.builder()
                        .put("service.name", "meridian")
                        .put("service.namespace", service.cluster())
                        .put("service.instance.id", service.node())
                        .put("service.version", service.version())
                        .put("cloud.region", service.region())
                        .build())
                // Sampling has already happened by the time a span is created.
                .setSampler(Sampler.alwaysOn())
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setMaxQueueSize(SPANS_WAITING_MAX)
                        .setScheduleDelay(SEND_EVERY)
                        .build())
                .build();
        this.spans = new Spans(upstream.get("io.meridian"));
    }

    @Override
    public boolean samples() {
        return oneIn > 0 && ThreadLocalRandom.current().nextInt(oneIn) == 0;
    }

    @Override
    public void add(Trace trace) {
        add(trace, Context.root());
    }

    private void add(Trace trace, Context parent) {
        if (tryAcquire(TimeUnit.NANOSECONDS.toSeconds(trace.endNanos()))) {
            spans.add(trace, parent);
        }
    }

    private synchronized boolean tryAcquire(long now) {
        if (traces == 0 || now > second) {
            second = now;
            traces = 0;
        }
        return ++traces <= TRACES_PER_SECOND_MAX;
    }

    @Override
    public Tracer within(String traceparent, @Nullable String tracestate) {
        Map<String, String> headers =
                Map.of("traceparent", traceparent, "tracestate", Objects.requireNonNullElse(tracestate, ""));
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
        SpanContext caller = Span.fromContext(parent).getSpanContext();
        return caller.isValid() ? new Within(this, parent, caller.isSampled()) : this;
    }

    /** A tracer that follows the sampling decision of the caller's trace. */
    private record Within(OtlpTracer node, Context parent, boolean samples) implements Tracer {
        @Override
        public void add(Trace trace) {
            node.add(trace, parent);
        }

        @Override
        public Tracer within(String traceparent, @Nullable String tracestate) {
            return node.within(traceparent, tracestate);
        }
    }

    /** Flushes pending spans, with a short timeout. */
    @Override
    public void close() {
        if (!upstream.shutdown()
                .join(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .isSuccess()) {
            LOG.warn("the last traces were not sent");
        }
    }
}
