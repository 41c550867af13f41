// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A Redis or Valkey primary with zero or more asynchronous replicas, all with the same fsync policy. */
public final class RedisReplicaSet implements AutoCloseable {
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    /** No delay before the first sync, and no replication timeout while the processes are paused. */
    private static final List<String> REPLICATION =
            List.of("--repl-diskless-sync-delay", "0", "--repl-timeout", "86400");

    /** The primary comes first. */
    private final List<RedisServer> servers = new ArrayList<>();

    private final Map<String, String> environment;

    private RedisReplicaSet(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Starts the servers, and returns once every replica is in sync.
     *
     * @param options extra options for the primary
     * @param environment additional variables for all servers
     */
    public static RedisReplicaSet start(
            String program,
            List<String> options,
            String appendFsync,
            int replicas,
            Map<String, String> environment,
            Path folder)
            throws IOException, InterruptedException {
        RedisReplicaSet set = new RedisReplicaSet(environment);
        try {
            set.add(program, options, appendFsync, folder.resolve("primary"));
            List<String> replicaOf = List.of(
                    "--replicaof", Target.HOST, Integer.toString(set.target().port()));
            for (int i = 1; i <= replicas; i++) {
                set.add(program, replicaOf, appendFsync, folder.resolve("replica-" + i));
            }
            set.awaitReplicas();
            return set;
        } catch (IOException | InterruptedException | RuntimeException e) {
            set.close();
            throw e;
        }
    }

    private void add(String program, List<String> options, String appendFsync, Path folder)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(REPLICATION);
        all.addAll(options);
        servers.add(RedisServer.start(program, all, appendFsync, environment, folder));
    }

    /** The primary. */
    public Target target() {
        return servers.getFirst().target();
    }

    public List<Long> pids() {
        return servers.stream().map(RedisServer::pid).toList();
    }

    /** Lets the replicas catch up, then suspends all servers; throws IOException if a replica does not catch up. */
    public void pause() throws IOException, InterruptedException {
        try {
            awaitReplicas();
        } finally {
            for (RedisServer server : servers) {
                server.pause();
            }
        }
    }

    public void resume() throws IOException, InterruptedException {
        for (RedisServer server : servers) {
            server.resume();
        }
    }

    private void awaitReplicas() throws IOException {
        if (servers.size() == 1) {
            return;
        }
        String replicas = Integer.toString(servers.size() - 1);
        try (RespClient client = RespClient.open(target(), CATCH_UP_TIMEOUT.multipliedBy(2))) {
            // WAIT covers the replication stream only up to this connection's last write.
            client.call("SET", "replication-mark", "");
            String inSync = client.call("WAIT", replicas, Long.toString(CATCH_UP_TIMEOUT.toMillis()))
                    .orElse("0");
            if (!inSync.equals(replicas)) {
                throw new IOException("only " + inSync + " of " + replicas + " replicas are in sync");
            }
        }
    }

    @Override
    public void close() {
        servers.forEach(RedisServer::close);
    }
}
