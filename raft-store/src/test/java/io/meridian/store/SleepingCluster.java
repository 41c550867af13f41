// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.files.StoreException;
import io.meridian.store.sleep.SleepRule;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A {@link StoreCluster} with several databases that may sleep, and the means to use and to damage them. */
final class SleepingCluster implements AutoCloseable {
    static final String VALUE = "v".repeat(1_000);

    final StoreCluster nodes;
    private long origin = 1_000;

    /** The rule of all databases but 0, which never sleeps. */
    volatile SleepRule rule = SleepRule.requested(Duration.ofHours(1));

    SleepingCluster(Path directory, List<String> voters, List<String> learners, long memoryBytesMax)
            throws IOException, StoreException {
        nodes = new StoreCluster(directory, voters, learners);
        nodes.tuning(nodes.tuning().withElectionTimeoutMillis(1_000).withMemoryBytesMax(memoryBytesMax));
        nodes.setUp(store -> store.sleep().rules(database -> database == 0 ? SleepRule.NEVER : rule));
        nodes.startAll();
    }

    static SleepingCluster of(Path directory, String... voters) throws IOException, StoreException {
        return new SleepingCluster(directory, List.of(voters), List.of(), Long.MAX_VALUE);
    }

    /** The first batch of a new origin. */
    CommandBatch batch(int database, List<String> lines) {
        return batch(++origin, 1, database, lines);
    }

    static CommandBatch batch(long origin, long sequence, int database, List<String> lines) {
        CommandBatch batch = new CommandBatch(origin, sequence);
        for (String line : lines) {
            Args args = Args.of(line.split(" "));
            Command command = AllCommands.TABLE.require(args);
            if (command instanceof Command.Read read) {
                batch.read(database, 0, read.parser().parse(args));
            } else {
                batch.write(database, 0, command.spec(), args);
            }
        }
        return batch;
    }

    List<Reply> run(int database, String... lines) {
        return TestClient.untilApplied(nodes::leader, batch(database, List.of(lines)))
                .replies();
    }

    /** Sets the keys {@code k<from>} up to {@code k<to - 1>}, a kilobyte each. */
    void fill(int database, int from, int to) {
        assertThat(run(
                        database,
                        IntStream.range(from, to)
                                .mapToObj(i -> "SET k" + i + " " + VALUE)
                                .toArray(String[]::new)))
                .containsOnly(Reply.OK);
    }

    void awaitCaughtUp() {
        Await.until("all replicas serve and have caught up", () -> {
            long index = nodes.leader().appliedIndex();
            return nodes.replicas().stream()
                    .allMatch(replica -> replica.isServing() && replica.appliedIndex() >= index);
        });
    }

    void sleep(String node, int database) {
        awaitCaughtUp();
        Await.until(
                database + " sleeps on " + node,
                () -> nodes.replica(node).sleep().sleep(database).isEmpty());
    }

    void sleepEverywhere(int... databases) {
        for (String node : nodes.nodes()) {
            IntStream.of(databases).filter(_ -> nodes.isRunning(node)).forEach(database -> sleep(node, database));
        }
    }

    boolean isAsleep(String node, int database) {
        return nodes.replica(node).sleepers().isAsleep(database);
    }

    /** Reads as a router does: it wakes the database if it must. */
    Reply read(String node, int database, String line) {
        Replica replica = nodes.replica(node);
        while (true) {
            Reply reply = replica.read(database, 0, TestClient.query(line));
            if (!Errors.isAsleep(reply)) {
                return reply;
            }
            Reply failure = replica.sleep().wake(database).join();
            if (failure != null) {
                return failure;
            }
        }
    }

    static Reply bulk(String text) {
        return new Reply.Bulk(Bytes.of(text));
    }

    /** Saves a snapshot of the node's current state; Raft takes none without a new entry. */
    void snapshot(String node) {
        run(0, "INCR snapshots");
        awaitCaughtUp();
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            nodes.replica(node).snapshot(saved::complete);
            return saved.join();
        });
    }

    long wakes(String node) {
        return LongStream.of(nodes.running(node).store().sleep().wakeMicros().counts())
                .sum();
    }

    Path fileOf(String node, int database) {
        return nodes.groupDirectoryOf(node)
                .resolve("sleeping")
                .resolve(Objects.requireNonNull(nodes.replica(node).sleep().stubOf(database))
                        .fileName());
    }

    /** A database's files on a node, including the links in snapshots. */
    List<Path> filesOf(String node, int database) throws IOException {
        try (Stream<Path> all = Files.walk(nodes.groupDirectoryOf(node))) {
            return all.filter(file -> file.getFileName().toString().startsWith("db-" + database + "-"))
                    .toList();
        }
    }

    /** Flips a bit in place, so that every link to the file has the damage. */
    static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
