// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meridian.engine.entry.CommandBatch;
import io.meridian.router.trace.Trace;
import io.meridian.router.trace.Tracer;
import io.meridian.testkit.Await;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OtlpTracerTest {
    private static final String PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-";

    private final List<SpanData> spans = new CopyOnWriteArrayList<>();

    @Test
    void samplingFollowsTheCallersDecisionAndIsOtherwiseRandom() {
        try (OtlpTracer none = tracer(0);
                OtlpTracer all = tracer(1);
                OtlpTracer some = tracer(10)) {
            assertThat(none.samples()).isFalse();
            assertThat(none.within(PARENT + "01", null).samples()).isTrue();
            assertThat(none.within("nonsense-01", "x").samples()).isFalse();
            assertThat(all.samples()).isTrue();
            assertThat(all.within(PARENT + "00", null).samples()).isFalse();
            assertThat(IntStream.range(0, 100_000).filter(_ -> some.samples()).count())
                    .isBetween(9_000L, 11_000L);
        }
    }

    @Test
    void leaderStagesAreCentredInTheRoundTrip() {
        Trace.Trip trip =
                new Trace.Trip("us/0", "us-1", true, 100, 1_100, 7, Optional.of(new CommandBatch.Stages(10, 150, 40)));
        try (OtlpTracer tracer = tracer(0)) {
            Tracer within = tracer.within(PARENT + "01", "shop=1");
            within.add(new Trace("SET", "shop", "[::1]:4711", 0, 1_200, "OOM", Optional.of(trip)));
        }

        SpanData command = spans.getLast();
        long start = command.getStartEpochNanos();
        assertThat(spans)
                .extracting(
                        SpanData::getName,
                        span -> span.getStartEpochNanos() - start,
                        span -> span.getEndEpochNanos() - start)
                .containsExactly(
                        tuple("forward", 100L, 1_100L),
                        tuple("wait", 500L, 510L),
                        tuple("commit", 510L, 660L),
                        tuple("apply", 660L, 700L),
                        tuple("SET", 0L, 1_200L));
        assertThat(command.getParentSpanId()).isEqualTo("b7ad6b7169203331");
        assertThat(command.getSpanContext().getTraceState().get("shop")).isEqualTo("1");
        assertThat(command.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(command.getAttributes().get(AttributeKey.stringKey("client.address")))
                .isEqualTo("::1");
    }

    @Test
    void exportedTracesAreRateLimited() {
        try (OtlpTracer tracer = tracer(1)) {
            for (int i = 0; i < OtlpTracer.TRACES_PER_SECOND_MAX + 5; i++) {
                tracer.add(new Trace("GET", "shop", "", 0, i, "", Optional.empty()));
            }
            tracer.add(new Trace("PING", "shop", "", 0, 1_000_000_000, "", Optional.empty()));
        }

        Await.until(
                "the last span is exported",
                () -> !spans.isEmpty() && spans.getLast().getName().equals("PING"));
        assertThat(spans).hasSize(OtlpTracer.TRACES_PER_SECOND_MAX + 1);
    }

    private OtlpTracer tracer(int oneIn) {
        SpanExporter collecting = new SpanExporter() {
            @Override
            public CompletableResultCode export(Collection<SpanData> some) {
                spans.addAll(some);
                return CompletableResultCode.ofSuccess();
            }

            @Override
            public CompletableResultCode flush() {
                return CompletableResultCode.ofSuccess();
            }

            @Override
            public CompletableResultCode shutdown() {
                return CompletableResultCode.ofSuccess();
            }
        };
        return new OtlpTracer(collecting, oneIn, new OtlpTracer.Service("test", "us", "us-2", "1.0"));
    }
}
