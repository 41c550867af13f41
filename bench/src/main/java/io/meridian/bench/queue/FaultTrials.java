// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.client.Http;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Counts lost and duplicated messages when the leader changes while messages are being published and delivered. */
record FaultTrials(Setup setup, Receiver receiver) {
    /** Keeps requests in flight at the moment of the fault. */
    private static final Duration ANSWER_TIME = Duration.ofMillis(10);

    private interface Fault {
        void hit(MeridianRegion.Node leader) throws IOException, InterruptedException;
    }

    Map<Figure, Double> transfer(MeridianQueue queue) throws IOException, InterruptedException {
        Arrivals arrivals = run(queue, leader -> {
            Http.runToCompletion(leader.adminPort(), "transfer-leader");
            if (queue.region().leader().equals(leader)) {
                throw new IOException(leader.name() + " still leads after the transfer");
            }
        });
        return Map.of(
                Figure.TRANSFER_LOST,
                (double) arrivals.missing(),
                Figure.TRANSFER_DUPLICATES,
                (double) arrivals.duplicates(),
                Figure.TRANSFER_PAUSE,
                arrivals.longestPauseMillis());
    }

    /** The node stays down, so this is the cluster's last trial. */
    Map<Figure, Double> kill(MeridianQueue queue) throws IOException, InterruptedException {
        Arrivals arrivals = run(queue, queue.region()::kill);
        return Map.of(
                Figure.KILL_LOST,
                (double) arrivals.missing(),
                Figure.KILL_DUPLICATES,
                (double) arrivals.duplicates(),
                Figure.KILL_PAUSE,
                arrivals.longestPauseMillis());
    }

    /** The producer repeats each publish until it is accepted, so every message that has not arrived is lost. */
    private Arrivals run(MeridianQueue queue, Fault fault) throws IOException, InterruptedException {
        Arrivals arrivals = receiver.expect(setup.messages(), ANSWER_TIME);
        queue.producer().send("publish", Load.retried(arrivals.count()).json(arrivals.url()));
        arrivals.await(arrivals.count() / 10);
        MeridianRegion.Node leader = queue.region().leader();
        if (arrivals.missing() == 0) {
            throw new IOException("all messages arrived before the fault; raise --messages");
        }
        fault.hit(leader);
        queue.producer().reply();
        queue.awaitEmpty();
        arrivals.requireIntact();
        return arrivals;
    }
}
