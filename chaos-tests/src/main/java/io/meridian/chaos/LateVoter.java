// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.Disks;
import io.meridian.chaos.history.Level;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Bootstraps a cluster whose last voter starts only after another voter has lost its disk.
 *
 * <p>These two voters are empty and form a majority. They must not bootstrap a new group, because the first two voters
 * may have acknowledged writes.
 */
final class LateVoter {
    /** With more voters than this, two empty ones are not a majority. */
    static final int VOTERS = 3;

    private static final String KEY = "before-the-last-voter";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** Long enough for several elections. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);

    private final Cluster cluster;

    private LateVoter(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Runs the scenario on a cluster that has not been started. Some nodes are still down when it returns. */
    static Verdict run(Cluster cluster, Disks disks) {
        return new LateVoter(cluster).run(disks);
    }

    private Verdict run(Disks disks) {
        List<String> voters = cluster.layout().voters();
        List<String> early = voters.subList(0, voters.size() - 1);
        String wiped = early.getFirst();
        if (!startAndAwait(early)) {
            return new Verdict.Undecided("the first voters did not start within " + START_TIMEOUT);
        }
        boolean isWritten =
                Await.holdsWithin(TIMEOUT, () -> run(wiped, "SET", KEY, "yes").isPresent());
        early.forEach(cluster::kill);
        disks.wipe(wiped);
        if (!isWritten) {
            return new Verdict.Holds("no write is acknowledged until all voters have connected");
        }
        if (!startAndAwait(List.of(wiped, voters.getLast()))) {
            return new Verdict.Undecided("the last voters did not start within " + START_TIMEOUT);
        }
        AtomicReference<Object> keys = new AtomicReference<>("not answered");
        boolean isRead = Await.holdsWithin(TIMEOUT, () -> {
            Optional<Object> found = run(wiped, "EXISTS", KEY);
            found.ifPresent(keys::set);
            return found.isPresent();
        });
        return isRead && !keys.get().equals(1L)
                ? new Verdict.Broken(
                        ("%s (wiped) and %s (new) elected a leader without %s: an acknowledged write " + "is lost")
                                .formatted(wiped, voters.getLast(), early.subList(1, early.size())))
                : new Verdict.Holds("no leader was elected without the acknowledged write");
    }

    private boolean startAndAwait(List<String> nodes) {
        nodes.forEach(cluster::start);
        return Await.holdsWithin(START_TIMEOUT, () -> nodes.stream().allMatch(this::answers));
    }

    /** Sends only PING: a node without a leader has not loaded its users yet, and blocks most commands. */
    private boolean answers(String node) {
        try (RespConnection connection =
                RespConnection.open(cluster.resp(node), cluster.layout().token(), REPLY_TIMEOUT)) {
            return connection.call("PING").isPresent();
        } catch (JedisException unavailable) {
            return false;
        }
    }

    /** Runs a command at the linearizable level; empty on nil, an error or a timeout. */
    private Optional<Object> run(String node, String command, String... args) {
        try (RespConnection connection =
                RespConnection.open(cluster.resp(node), cluster.layout().token(), REPLY_TIMEOUT)) {
            NodeCommands.level(connection, Level.LINEARIZABLE);
            return connection.call(command, args);
        } catch (JedisException unavailable) {
            return Optional.empty();
        }
    }
}
