// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.system.RedisReplicaSet;
import io.meridian.bench.system.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A configuration of Redis or Valkey: its fsync policy and its number of replicas.
 *
 * @param program the executable's name on the PATH
 * @param options the alternative option lists to try; the first is the default
 */
public record RedisPeer(Peer peer, String program, String appendFsync, int replicas, List<List<String>> options) {
    private static final List<String> DEFAULTS = List.of();
    private static final List<String> TWO_IO_THREADS = List.of("--io-threads", "2");

    public static final List<RedisPeer> ALL = List.of(
            new RedisPeer(Peer.REDIS_EVERYSEC, "redis-server", "everysec", 0, List.of(DEFAULTS)),
            new RedisPeer(Peer.REDIS_ALWAYS, "redis-server", "always", 0, List.of(DEFAULTS)),
            new RedisPeer(Peer.VALKEY_EVERYSEC, "valkey-server", "everysec", 0, List.of(DEFAULTS, TWO_IO_THREADS)),
            new RedisPeer(Peer.VALKEY_ALWAYS, "valkey-server", "always", 0, List.of(DEFAULTS, TWO_IO_THREADS)),
            new RedisPeer(Peer.VALKEY_REPLICATED, "valkey-server", "always", 2, List.of(DEFAULTS, TWO_IO_THREADS)),
            new RedisPeer(Peer.VALKEY_WAITAOF, "valkey-server", "always", 2, List.of(DEFAULTS, TWO_IO_THREADS)));

    /** Whether the clients follow each write with {@code WAITAOF}. */
    boolean waitsForAof() {
        return peer == Peer.VALKEY_WAITAOF;
    }

    /** The folder name for a stage that measures this server. */
    String folder(String stage) {
        return program.replace("-server", "-") + stage;
    }

    /** Starts a single server with default options. */
    RedisServer start(Path folder) throws IOException, InterruptedException {
        return RedisServer.start(program, DEFAULTS, appendFsync, folder);
    }

    RedisReplicaSet startWithReplicas(Path folder, List<String> choice, Map<String, String> environment)
            throws IOException, InterruptedException {
        return RedisReplicaSet.start(program, choice, appendFsync, replicas, environment, folder);
    }
}
