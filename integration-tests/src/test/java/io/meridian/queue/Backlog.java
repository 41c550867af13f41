// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Totals;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Numbered messages of one database, for a receiver that responds only when the test lets it. */
final class Backlog implements AutoCloseable {
    private final LocalCluster cluster;
    private final Tenant tenant;
    private final Receiver receiver = Receiver.start();
    private final Semaphore responses = new Semaphore(0, true);
    private final List<String> published = new ArrayList<>();

    Backlog(LocalCluster cluster, Tenant tenant) {
        this.cluster = cluster;
        this.tenant = tenant;
        receiver.respond(_ -> {
            try {
                responses.acquire();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return 200;
        });
    }

    Tenant tenant() {
        return tenant;
    }

    Receiver receiver() {
        return receiver;
    }

    /** Publishes messages of which this many may be in flight at a time. */
    void publish(String node, int count, int parallelism) {
        List<String> bodies = IntStream.range(published.size(), published.size() + count)
                .mapToObj(Integer::toString)
                .toList();
        String batch = bodies.stream()
                .map(body -> """
                        {"destination": "%s", "body": "%s", "headers":
                          {"Upstash-Flow-Control-Key": "key", "Upstash-Flow-Control-Value": "parallelism=%d"}}""".formatted(receiver.url("/"), body, parallelism))
                .collect(Collectors.joining(",", "[", "]"));
        QueueClient.of(cluster, node, tenant).post("/v2/batch", batch).ok();
        published.addAll(bodies);
    }

    /** Lets the receiver respond to this many more requests, oldest first. */
    void respond(int count) {
        responses.release(count);
    }

    void respondToAll() {
        responses.release(1_000_000);
    }

    /** The node that leads the database's main group, with its replica. */
    record Leader(String node, Replica replica) {}

    Leader awaitLeader() {
        AtomicReference<Optional<Leader>> found = new AtomicReference<>(Optional.empty());
        Await.until("the database has a leader", () -> {
            found.set(findLeader());
            return found.get().isPresent();
        });
        return found.get().orElseThrow();
    }

    Optional<Leader> findLeader() {
        return cluster.plan().nodes().stream()
                .filter(cluster::isServing)
                .flatMap(node -> cluster.node(node).store().replicas().stream()
                        .filter(replica ->
                                replica.isLeader() && totalsOn(replica).isPresent())
                        .map(replica -> new Leader(node, replica)))
                .findFirst();
    }

    /** Empty unless the replica's group has the database's queue. */
    private Optional<Totals.Stored> totalsOn(Replica replica) {
        return readOn(replica, queue -> queue.totals().current()).filter(totals -> totals.lastNumber() > 0);
    }

    /** Reads the queue on its leader. */
    <T> T read(Function<QueueState, T> reader) {
        return readOn(awaitLeader().replica, reader).orElseThrow();
    }

    private <T> Optional<T> readOn(Replica replica, Function<QueueState, T> reader) {
        AtomicReference<T> result = new AtomicReference<>();
        Command.Query query = keys -> {
            result.set(reader.apply(QueueCommands.stateOf(keys)));
            return Reply.OK;
        };
        var _ = replica.read(tenant.id(), 0, query.answering());
        return Optional.ofNullable(result.get());
    }

    /** Waits until the database's leader knows that only this many messages are unfinished. */
    void awaitUnfinished(long count) {
        Await.until(
                count + " messages are unfinished",
                () -> findLeader()
                        .flatMap(leader -> totalsOn(leader.replica))
                        .filter(totals -> totals.unfinished() == count)
                        .isPresent());
    }

    /** Lets all messages finish, and checks that each has arrived once, and these once more. */
    void finishWithDuplicates(String... duplicates) {
        respondToAll();
        awaitUnfinished(0);
        List<String> expected = new ArrayList<>(published);
        expected.addAll(List.of(duplicates));
        assertThat(receiver.requests())
                .extracting(Receiver.Request::body)
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(receiver.requests())
                .allMatch(request -> request.header("Upstash-Retried").equals("0"));
    }

    @Override
    public void close() {
        respondToAll();
        receiver.close();
    }
}
