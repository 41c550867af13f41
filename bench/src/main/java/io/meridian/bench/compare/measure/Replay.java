// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import io.meridian.bench.application.Application;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Request;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.RepeatedCommand;
import io.meridian.bench.load.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The clients of a {@linkplain Load#isReplayed replayed} load on one system. Its trials share them, and their data. */
public final class Replay {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Load load;
    private final Target server;
    private final UnaryOperator<ClosedLoop.Operations> adapter;
    private List<ClosedLoop.Operations> clients = List.of();

    /**
     * @param server the RESP port through which the data is written
     * @param adapter is applied to each client
     */
    public Replay(Load load, Target server, UnaryOperator<ClosedLoop.Operations> adapter) {
        this.load = load;
        this.server = server;
        this.adapter = adapter;
    }

    public Framing framing() {
        return load.application().map(Application::framing).orElse(Framing.RESP);
    }

    /** A trial whose connections are divided among these ports. */
    public Trial at(List<Target> targets) {
        return new Trial() {
            @Override
            public void prepare() throws IOException {
                if (clients.isEmpty()) {
                    clients = newClients().stream().map(adapter).toList();
                }
            }

            @Override
            public Result run(Duration time) throws IOException {
                Result result = ClosedLoop.run(targets, framing(), clients, time);
                int pipeline = load.request().map(Request::pipeline).orElse(1);
                return new Result(
                        result.requests() * pipeline, result.seconds(), result.p50Millis(), result.p99Millis());
            }

            @Override
            public String setting() {
                return clients.stream()
                        .findFirst()
                        .flatMap(ClosedLoop.Operations::remark)
                        .orElse(LabelledTrial.threads(1));
            }
        };
    }

    private List<ClosedLoop.Operations> newClients() throws IOException {
        if (load.application().isPresent()) {
            return load.application().get().prepare(server, Workload.CLIENTS);
        }
        Request request = load.request().orElseThrow();
        try (RespClient client = RespClient.open(server, TIMEOUT)) {
            request.fixture().prepare(client, 0);
        }
        return Stream.<ClosedLoop.Operations>generate(
                        () -> new RepeatedCommand(request.args(), request.pipeline(), Workload.KEYS))
                .limit(request.connections())
                .toList();
    }
}
