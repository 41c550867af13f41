// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import redis.clients.jedis.exceptions.JedisException;

/** A client that runs random activities in its session, with pauses between them. */
final class WorkloadClient {
    /** The client reconnects, without any failure, after one in this many activities. */
    private static final int ACTIVITIES_PER_RECONNECT = 40;

    /** The client picks a new consistency level before one in this many activities. */
    private static final int ACTIVITIES_PER_LEVEL = 3;

    private static final int RECONNECT_MILLIS = 30;

    private final Connector connector;
    private final RoamingSession session;
    private final List<Activity> activities;
    private final Recorder recorder;
    private final Duration pauseMax;
    private final CountDownLatch stop;

    /**
     * Creates a client.
     *
     * @param activities the activities to draw from; a duplicate is drawn twice as often
     * @param stop stops the client once open
     */
    WorkloadClient(
            Connector connector,
            RoamingSession session,
            List<Activity> activities,
            Recorder recorder,
            Duration pauseMax,
            CountDownLatch stop) {
        this.connector = connector;
        this.session = session;
        this.activities = activities;
        this.recorder = recorder;
        this.pauseMax = pauseMax;
        this.stop = stop;
    }

    /** Runs until the workload stops or the history is full. */
    void run() throws InterruptedException {
        Random random = session.random();
        try {
            long pause = 0;
            while (!connector.awaitStop(stop, pause) && !recorder.isFull()) {
                if (session.ensureConnected()) {
                    runActivity(random);
                    pause = random.nextLong(pauseMax.toMillis() + 1);
                } else {
                    pause = RECONNECT_MILLIS;
                }
            }
        } finally {
            session.disconnect();
        }
    }

    private void runActivity(Random random) {
        try {
            if (random.nextInt(ACTIVITIES_PER_LEVEL) == 0) {
                session.chooseLevel();
            }
            activities.get(random.nextInt(activities.size())).runOnce(session);
            if (random.nextInt(ACTIVITIES_PER_RECONNECT) == 0) {
                session.disconnect();
            }
        } catch (JedisException lost) {
            session.disconnect();
        }
    }

    /** See {@link RoamingSession#restOperations}. */
    int restOperations() {
        return session.restOperations();
    }

    /** See {@link RoamingSession#movesToLaggingNode}. */
    int movesToLaggingNode() {
        return session.movesToLaggingNode();
    }
}
