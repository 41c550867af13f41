// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import io.meridian.router.stats.TrafficSample;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Checks the client load on a node: hot keys, big keys and runaway clients. */
public final class LoadChecks {
    private static final Duration SAMPLE_TIME = Duration.ofMillis(500);
    /** Below this many commands per second, no key or client is reported, whatever its share. */
    private static final long COMMANDS_PER_SECOND_MIN = 1_000;

    private static final int HOT_PERCENT = 25;
    private static final int RUNAWAY_PERCENT = 75;
    private static final long CLIENT_BYTES_MAX = 32L << 20;

    private static final long KEY_BYTES_MAX = 16L << 20;
    private static final Duration SEARCH = Duration.ofSeconds(1);
    /** Keys scanned per acquisition of the group's lock, so that writes wait only a fraction of a millisecond. */
    private static final int KEYS_PER_STEP = 256;

    private static final int SHOWN_BYTES_MAX = 64;
    private static final String KILL = "Fix the application. 'CLIENT KILL ID' on that node closes the connection;";

    private LoadChecks() {}

    /** Samples the node's commands for half a second. */
    public static List<Finding> commands(Router router) throws InterruptedException {
        return commands(router.sampleTraffic(SAMPLE_TIME), router.sessions().largestClient());
    }

    static List<Finding> commands(
            TrafficSample.Result sample, Optional<TrafficSample.Heavy<TrafficSample.Client>> largest) {
        List<Finding> found = new ArrayList<>();
        for (TrafficSample.Heavy<TrafficSample.Key> key : sample.keys()) {
            if (dominates(key, sample, HOT_PERCENT)) {
                found.add(new Finding(
                                Severity.NOTE,
                                "hot-key",
                                share(key, sample) + " are for one key of database "
                                        + key.subject().database(),
                                "Cache it in the clients (CLIENT TRACKING), read it from more nodes, "
                                        + "or split it. The database's users can identify it in the console's "
                                        + "Diagnostics tab, or, in a configured database, with HOTKEYS START and "
                                        + "HOTKEYS GET.")
                        .ofKey(printable(key.subject().name())));
            }
        }
        sample.busiest()
                .filter(client -> sample.clients() > 1 && dominates(client, sample, RUNAWAY_PERCENT))
                .ifPresent(client -> found.add(new Finding(
                        Severity.NOTE,
                        "runaway-client",
                        share(client, sample) + " come from " + printable(client.subject()),
                        KILL + " commands-per-second limits a database's load on a node.")));
        largest.filter(client -> client.amount() >= CLIENT_BYTES_MAX)
                .ifPresent(client -> found.add(new Finding(
                        Severity.WARNING,
                        "client-memory",
                        MachineChecks.size(client.amount()) + " of commands and replies are buffered for "
                                + printable(client.subject()),
                        KILL + " limits.output-bytes-per-connection and input-bytes-per-connection bound "
                                + "its buffers.")));
        return found;
    }

    private static boolean dominates(TrafficSample.Heavy<?> one, TrafficSample.Result sample, int percent) {
        return one.amount() >= COMMANDS_PER_SECOND_MIN && 100 * one.amount() >= percent * sample.commands();
    }

    private static String share(TrafficSample.Heavy<?> one, TrafficSample.Result sample) {
        return "about " + Math.min(one.amount(), sample.commands()) + " of its " + sample.commands()
                + " commands per second";
    }

    private static String printable(TrafficSample.Client client) {
        return "client %d at %s, of database %s".formatted(client.id(), client.address(), client.database());
    }

    /** Scans for at most a second. Covers only groups that this node leads, so that each is scanned once. */
    public static List<Finding> bigKeys(Store store, List<Database> databases) {
        long deadline = store.clock().nanos() + SEARCH.toNanos();
        List<Finding> found = new ArrayList<>();
        for (Replica replica : store.replicas()) {
            for (Database database : replica.isLeader() ? databases : List.<Database>of()) {
                for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                    new Search(replica, database, number, found, store.clock()).until(deadline);
                }
            }
        }
        return found;
    }

    /** A scan of one numbered database. */
    private static final class Search {
        private final NodeClock clock;
        private final Replica replica;
        private final Database database;
        private final int number;
        private final List<Finding> found;
        private long cursor;

        Search(Replica replica, Database database, int number, List<Finding> found, NodeClock clock) {
            this.clock = clock;
            this.replica = replica;
            this.database = database;
            this.number = number;
            this.found = found;
        }

        /** Stops early if the database has moved away, or if the group cannot be read, which is reported separately. */
        void until(long deadlineNanos) {
            Command.Query step = this::step;
            boolean hasMore = true;
            while (hasMore) {
                Reply reply = replica.read(database.id(), number, step.answering());
                replica.yieldToWrites();
                hasMore = reply.equals(Reply.OK)
                        && cursor != 0
                        && found.size() < Checks.FINDINGS_MAX
                        && clock.nanos() - deadlineNanos < 0;
            }
        }

        private Reply step(KeyspaceView keys) {
            cursor = keys.memoryBytes() < KEY_BYTES_MAX
                    ? 0
                    : keys.scan(cursor, KEYS_PER_STEP, (key, type) -> {
                        long bytes = keys.memoryOf(key).orElse(0);
                        if (bytes >= KEY_BYTES_MAX) {
                            found.add(big(key, type.name(), bytes));
                        }
                        return true;
                    });
            return Reply.OK;
        }

        private Finding big(Bytes key, String type, long bytes) {
            return new Finding(
                            Severity.NOTE,
                            "big-key",
                            "a %s of database %s, number %d, takes %s"
                                    .formatted(type, database.name(), number, MachineChecks.size(bytes)),
                            "Split it, and read it in parts: commands on the whole value block other "
                                    + "clients. The database's users can find it with 'redis-cli --memkeys', "
                                    + "which scans all keys.")
                    .inGroup(replica.group())
                    .ofKey(printable(key));
        }
    }

    /** The start of a key, with control characters escaped. */
    static String printable(Bytes key) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(key.length(), SHOWN_BYTES_MAX); i++) {
            byte at = key.at(i);
            text.append(
                    at >= ' ' && at <= '~'
                            ? Character.toString(at)
                            : "\\x" + HexFormat.of().toHexDigits(at));
        }
        return key.length() > SHOWN_BYTES_MAX ? text + "..." : text.toString();
    }
}
