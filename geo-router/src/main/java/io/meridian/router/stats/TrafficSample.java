// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.Spec;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Samples a node's commands for a short time, to find the busiest keys and client. It costs nothing while no sample is
 * running. Safe for any thread.
 */
public final class TrafficSample {
    private static final int ONE_IN = 16;
    /** Clients beyond this number are not counted. The busiest client is likely to appear early. */
    private static final int CLIENTS_MAX = 1_024;

    // Guarded by the monitor. The keys are grouped by database name.
    private final Map<String, HeavyHitters> keys = new HashMap<>();
    private final Map<Client, Long> clients = new HashMap<>();
    private long samples;

    private final Environment environment;

    /** Identifies a client for an operator. */
    public record Client(long id, String address, String user, String database) {
        private static Client of(ClientState clientState) {
            return new Client(
                    clientState.id(),
                    clientState.caller().address(),
                    clientState.user(),
                    clientState.database().orElse(""));
        }
    }

    public record Key(String database, Bytes name) {}

    /** A key or client with its load. */
    public record Heavy<T>(T subject, long amount) {}

    /**
     * The result of a sample; all amounts are commands per second.
     *
     * @param keys the busiest key of each database
     * @param clients the number of clients that sent a sampled command
     */
    public record Result(long commands, List<Heavy<Key>> keys, Optional<Heavy<Client>> busiest, int clients) {}

    private TrafficSample(Environment environment) {
        this.environment = environment;
    }

    /** Samples a node's commands for the given time, blocking meanwhile. */
    public static Result take(Monitors monitors, Environment environment, Duration time) throws InterruptedException {
        TrafficSample sample = new TrafficSample(environment);
        long startNanos = environment.clock().nanos();
        monitors.add(sample);
        try {
            environment.clock().sleep(time.toMillis()); // the sampling period
        } finally {
            monitors.remove(sample);
        }
        return sample.result(ONE_IN * 1e9 / (environment.clock().nanos() - startNanos));
    }

    public static Optional<Heavy<Client>> largestClient(List<ClientState> rows) {
        return rows.stream()
                .map(clientState -> new Heavy<>(clientState, clientState.memoryBytes()))
                .max(Comparator.comparingLong(Heavy::amount))
                .map(max -> new Heavy<>(Client.of(max.subject()), max.amount()));
    }

    void record(ClientState from, Spec command, Args args) {
        if (environment.random().nextInt(ONE_IN) == 0) {
            add(Client.of(from), HotKeyLog.keysOf(command, args));
        }
    }

    private synchronized void add(Client client, List<Bytes> commandKeys) {
        samples++;
        if (clients.size() < CLIENTS_MAX || clients.containsKey(client)) {
            clients.merge(client, 1L, Long::sum);
        }
        HeavyHitters ofDatabase = keys.computeIfAbsent(client.database(), _ -> new HeavyHitters());
        commandKeys.forEach(key -> ofDatabase.add(key, 1));
    }

    /** @param weight the commands per second that each sample represents */
    private synchronized Result result(double weight) {
        List<Heavy<Key>> hottest = new ArrayList<>();
        keys.forEach((database, all) -> {
            for (HotKeys.Share share : all.usage(1).heaviest()) {
                hottest.add(new Heavy<>(new Key(database, share.key()), Math.round(share.amount() * weight)));
            }
        });
        Optional<Heavy<Client>> busiest = clients.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(max -> new Heavy<>(max.getKey(), Math.round(max.getValue() * weight)));
        return new Result(Math.round(samples * weight), hottest, busiest, clients.size());
    }
}
