// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import io.meridian.bench.application.Application;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.ClosedLoop;
import io.meridian.bench.load.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A trial that replays an application's requests. */
public final class ApplicationTrial implements Trial {
    private final Application application;
    private final Target server;
    private final Target loaded;
    private List<ClosedLoop.Operations> clients = List.of();

    /**
     * @param server the RESP port
     * @param loaded the port that gets the requests
     */
    public ApplicationTrial(Application application, Target server, Target loaded) {
        this.application = application;
        this.server = server;
        this.loaded = loaded;
    }

    @Override
    public void prepare() throws IOException {
        if (clients.isEmpty()) {
            clients = application.prepare(server, Workload.CLIENTS);
        }
    }

    @Override
    public Result run(Duration time) throws IOException {
        return ClosedLoop.run(loaded, application.framing(), clients, time);
    }

    @Override
    public String setting() {
        return clients.stream()
                .findFirst()
                .flatMap(ClosedLoop.Operations::remark)
                .orElse(LabelledTrial.threads(1));
    }
}
