// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.edge;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.client.RespNodeClient;
import io.meridian.chaos.client.RestNodeClient;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import redis.clients.jedis.exceptions.JedisException;

/** Checks that a healed edge has no outdated entry left, and that it caches and invalidates again. */
record Convergence(Cluster cluster, Hits hits) {
    /** Well under a request's default max-age of 30 s, so that age alone cannot remove an outdated entry. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
    private static final List<String> PROBE_READ = List.of("GET", "edge-probe");
    private static final List<String> PROBE_WRITE = List.of("INCR", "edge-probe");

    /** Repeats every distinct read of the history at each edge, over both protocols. All clients must have stopped. */
    Verdict check(List<Operation> history) {
        List<List<String>> reads = history.stream()
                .flatMap(operation -> cacheableRead(operation).stream())
                .distinct()
                .toList();
        List<String> violations = new ArrayList<>();
        for (String edge : cluster.edges()) {
            // The entries belong to a credential, and each protocol has its own.
            check(edge, () -> resp(edge), reads).ifPresent(why -> violations.add(edge + " over RESP: " + why));
            check(edge, () -> rest(edge), reads).ifPresent(why -> violations.add(edge + " over REST: " + why));
        }
        return Verdict.of(
                violations,
                "each edge has the latest state of %d keys, and caches and invalidates again".formatted(reads.size()));
    }

    private static Optional<List<String>> cacheableRead(Operation operation) {
        return switch (operation.call()) {
            case Call.Get _ -> Optional.of(List.of("GET", operation.key()));
            case Call.ReadList _ -> Optional.of(List.of("LRANGE", operation.key(), "0", "-1"));
            default -> Optional.empty();
        };
    }

    private Optional<String> check(String edge, Supplier<NodeClient> connector, List<List<String>> reads) {
        try (NodeClient voter = resp(cluster.layout().voters().getFirst());
                NodeClient client = connector.get()) {
            voter.level(Level.LINEARIZABLE);
            // A session read would bypass an outdated entry once its token had passed that entry.
            client.level(Level.EVENTUAL);
            for (List<String> read : reads) {
                Optional<String> difference = awaitEqual(voter, client, read);
                if (difference.isPresent()) {
                    return difference;
                }
            }
            long before = hits.of(edge);
            if (!Await.holdsWithin(TIMEOUT, () -> isSuccess(send(client, PROBE_READ)) && hits.of(edge) > before)) {
                return Optional.of("repeated reads of one key never hit");
            }
            return isSuccess(send(voter, PROBE_WRITE))
                    ? awaitEqual(voter, client, PROBE_READ)
                    : Optional.of("a voter did not acknowledge " + PROBE_WRITE);
        } catch (JedisException e) {
            return Optional.of(e.toString());
        }
    }

    /** Returns the difference that remains after the timeout. */
    private static Optional<String> awaitEqual(NodeClient voter, NodeClient edge, List<String> read) {
        boolean isEqual = Await.holdsWithin(TIMEOUT, () -> {
            Answer latest = send(voter, read);
            return isSuccess(latest) && latest.equals(send(edge, read));
        });
        return isEqual
                ? Optional.empty()
                : Optional.of("%s still returns %s instead of %s".formatted(read, send(edge, read), send(voter, read)));
    }

    private static boolean isSuccess(Answer answer) {
        return answer instanceof Answer.Value || answer instanceof Answer.Nil;
    }

    private static Answer send(NodeClient client, List<String> command) {
        return client.send(List.of(command)).getFirst();
    }

    private NodeClient resp(String node) {
        return new RespNodeClient(
                RespConnection.open(cluster.resp(node), cluster.layout().token(), REPLY_TIMEOUT));
    }

    private NodeClient rest(String node) {
        return new RestNodeClient(cluster.rest(node), cluster.layout().token(), REPLY_TIMEOUT);
    }
}
