// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.machine.Compilers;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Starts the selected systems, and lets them take turns at the selected trials. */
final class Stages implements AutoCloseable {
    private static final int VOTERS = 3;
    private static final int MESSAGES_PER_RUN = 100;

    private final Setup setup;
    private final Set<Part> parts;
    private final Results results;
    private final Receiver receiver = new Receiver();
    private final List<Contender> queues = new ArrayList<>();
    private String versions = "";

    Stages(Setup setup, Set<Part> parts, Results results) {
        this.setup = setup;
        this.parts = parts;
        this.results = results;
    }

    /** A sentence with the peers' versions; empty if none has been started. */
    String versions() {
        return versions;
    }

    void run(Set<Column> columns) throws IOException, InterruptedException {
        DeliveryTrials deliveries = new DeliveryTrials(setup, receiver);
        for (Column column : columns) {
            results.announce("starting and warming up " + column.title());
            queues.add(start(column));
            if (queues.getLast() instanceof BullQueue bull) {
                versions = " The peer is " + bull.versions() + ".";
            }
            warmUp(queues.getLast(), deliveries);
        }
        for (int round = 0; round < setup.rounds(); round++) {
            List<Contender> order = round % 2 == 0 ? queues : queues.reversed();
            for (Contender queue : order) {
                measure(Part.BACKLOG, queue, () -> deliveries.backlog(queue));
            }
            for (Contender queue : order) {
                measure(Part.DELIVER, queue, () -> deliveries.endToEnd(queue));
                measure(Part.LATENCY, queue, () -> deliveries.latency(queue));
            }
        }
        for (Contender queue : queues) {
            measure(Part.TIMERS, queue, () -> deliveries.timers(queue));
        }
        // The last trials leave a queue unfit for others.
        while (!queues.isEmpty()) {
            finish(queues.getLast());
            queues.removeLast().close();
        }
    }

    private Contender start(Column column) throws IOException, InterruptedException {
        return switch (column) {
            case ONE_NODE -> MeridianQueue.start(setup, column, 1);
            case THREE_NODES -> MeridianQueue.start(setup, column, VOTERS);
            case ALWAYS -> BullQueue.start(setup, column, "always");
            case EVERYSEC -> BullQueue.start(setup, column, "everysec");
        };
    }

    /** Runs the timers and the throughput trials once, and the latter again while a JVM's compilers are busy. */
    private void warmUp(Contender queue, DeliveryTrials deliveries) throws IOException, InterruptedException {
        if (parts.contains(Part.TIMERS) && setup.warmUp().isPositive()) {
            // A JIT compiler leaves out the branches that have never run, and discards its code at the first timer.
            queue.prepare();
            var _ = deliveries.timers(queue);
        }
        Compilers compilers = new Compilers(queue.pids(), setup.warmUp());
        do {
            queue.prepare();
            var _ = deliveries.backlog(queue);
            var _ = deliveries.endToEnd(queue);
        } while (compilers.wereBusy());
    }

    private void finish(Contender queue) throws IOException, InterruptedException {
        DelayedTrials delayed = new DelayedTrials(setup, receiver);
        if (queue instanceof MeridianQueue meridian) {
            measure(Part.WORKFLOW, queue, () -> workflow(meridian));
            measure(Part.CANCEL, queue, () -> delayed.cancel(meridian));
            FaultTrials faults = new FaultTrials(setup, receiver);
            measure(Part.FAULTS, queue, () -> faults.transfer(meridian));
            measure(Part.FAULTS, queue, () -> faults.kill(meridian));
        }
        measure(Part.WAITING, queue, () -> delayed.waiting(queue));
        if (queue instanceof MeridianQueue meridian && setup.workspace().isProfiled()) {
            meridian.region().stop();
        }
    }

    private Map<Figure, Double> workflow(MeridianQueue queue) throws IOException, InterruptedException {
        MeridianRegion.Node leader = queue.region().leader();
        String runs = Integer.toString(Math.ceilDiv(setup.messages(), MESSAGES_PER_RUN));
        try (Script app = Script.start(
                setup, "workflow-app", leader.restPort(), leader.target().token(), Load.CONCURRENCY)) {
            // The first call warms up.
            app.call("stepsPerSecond", runs);
            double rate = Double.parseDouble(app.call("stepsPerSecond", runs));
            queue.awaitEmpty();
            return Map.of(Figure.STEPS, rate);
        }
    }

    private void measure(Part part, Contender queue, Results.Trial trial) throws IOException, InterruptedException {
        if (parts.contains(part) && part.measures(queue.column())) {
            queue.prepare();
            results.measure(queue.column(), trial);
        }
    }

    @Override
    public void close() {
        queues.forEach(Contender::close);
        receiver.close();
    }
}
