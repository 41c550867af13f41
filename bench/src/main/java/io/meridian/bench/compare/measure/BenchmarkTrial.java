// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.Request;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.RedisBenchmark;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.Subscribers;
import io.meridian.bench.load.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A trial in which redis-benchmark sends one request repeatedly. */
public final class BenchmarkTrial implements Trial {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The minimum number of requests to prepare data for; the rate of the first run is unknown. */
    private static final long FIRST_REQUESTS = 200_000;
    /** Data is prepared for a run this many times faster than the previous one. */
    private static final int HEADROOM = 2;
    /**
     * The minimum number of requests measured over TLS. The rate of a short warm-up may reflect mostly the 50
     * handshakes; with 400 requests per connection they no longer dominate.
     */
    private static final long TLS_REQUESTS_MIN = 400L * Workload.CLIENTS;

    private final Target target;
    private final Request request;
    private final RedisBenchmark.Shape shape;
    private final Duration maxDuration;
    private double perSecond;

    /** Returns one trial for each generator thread count of the plan. */
    public static List<BenchmarkTrial> candidates(Target target, Request request, Plan plan, boolean isOverTls) {
        return plan.threads().stream()
                .map(threads -> Math.min(threads, request.connections()))
                .distinct()
                .map(threads -> new BenchmarkTrial(target, request, plan, threads, isOverTls))
                .toList();
    }

    /** @param isOverTls whether the measured clients use TLS */
    public BenchmarkTrial(Target target, Request request, Plan plan, int threads, boolean isOverTls) {
        this.target = target;
        this.request = request;
        this.shape = new RedisBenchmark.Shape(
                request.args(), request.connections(), request.pipeline(), Workload.KEYS, threads, isOverTls);
        this.maxDuration = plan.time();
    }

    @Override
    public void prepare() throws IOException {
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            request.fixture().prepare(client, Math.max(FIRST_REQUESTS, HEADROOM * requests(maxDuration)));
        }
    }

    @Override
    public Result run(Duration time) throws IOException, InterruptedException {
        try (Subscribers _ = subscribers()) {
            Result result = RedisBenchmark.run(target, shape, time);
            perSecond = result.perSecond();
            return result;
        }
    }

    @Override
    public Result measure(Duration time) throws IOException, InterruptedException {
        try (Subscribers _ = subscribers()) {
            return RedisBenchmark.run(target, shape, requests(time));
        }
    }

    /** Runs until the condition holds, and returns the progress over time. */
    public Timeline runUntil(Predicate<Timeline> isDone) throws IOException, InterruptedException {
        return RedisBenchmark.runUntil(target, shape, isDone);
    }

    @Override
    public String setting() {
        return LabelledTrial.threads(shape.threads());
    }

    private Subscribers subscribers() throws IOException {
        return Subscribers.open(target, request.args().get(1), request.subscribers());
    }

    /** Estimates, from the rate of the last run, how many requests take the given time. */
    long requests(Duration time) {
        long requests = (long) (perSecond * time.toMillis() / 1000);
        return shape.isOverTls() ? Math.max(TLS_REQUESTS_MIN, requests) : requests;
    }
}
