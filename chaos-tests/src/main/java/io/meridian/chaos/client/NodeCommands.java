// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.client;

import io.meridian.chaos.check.ReplicaDigest;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.exceptions.JedisDataException;

/** Meridian's own commands: consistency levels, session tokens, digests, and the replica lines of INFO. */
public final class NodeCommands {
    private NodeCommands() {}

    /** Sets the consistency level of this connection's reads. */
    public static void level(RespConnection connection, Level level) {
        connection.require("MERIDIAN", "CONSISTENCY", level.setting());
    }

    /** The session token of this connection. */
    public static String token(RespConnection connection) {
        return connection.require("MERIDIAN", "TOKEN").toString();
    }

    /**
     * Advances this connection's session to the token, and waits until the node has applied that far.
     *
     * <p>Returns false on a timeout. The session has the token either way.
     */
    public static boolean sync(RespConnection connection, String token, Duration timeout) {
        try {
            connection.require("MERIDIAN", "SYNC", token, Long.toString(timeout.toMillis()));
            return true;
        } catch (JedisDataException e) {
            if (String.valueOf(e.getMessage()).startsWith("ERR not fresh")) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the log position at which this connection's last read was served. */
    public static Position lastReadPosition(RespConnection connection) {
        if (connection.require("MERIDIAN", "LAST") instanceof List<?> pairs) {
            int at = pairs.indexOf("index");
            if (at >= 0 && at + 1 < pairs.size()) {
                // Older builds report no group, because their databases never move.
                int group = pairs.indexOf("group");
                return new Position(
                        group < 0 ? "" : pairs.get(group + 1).toString(),
                        Long.parseLong(pairs.get(at + 1).toString()));
            }
        }
        throw new IllegalStateException("MERIDIAN LAST returned no index");
    }

    /** The replicas on this node. */
    public static List<ReplicaView> replicas(RespConnection connection) {
        return ReplicaView.parse(connection.require("INFO", "meridian").toString());
    }

    /** The digests of the replicas on this node. */
    public static List<ReplicaDigest> digests(RespConnection connection, String node) {
        List<ReplicaDigest> digests = new ArrayList<>();
        if (connection.require("MERIDIAN", "DIGEST") instanceof List<?> groups) {
            for (Object group : groups) {
                if (!(group instanceof List<?> fields) || fields.size() < 3) {
                    throw new IllegalStateException("not a digest: " + group);
                }
                // A replica that reports an error instead of a digest counts as unreachable.
                if (fields.get(2) instanceof String digest) {
                    digests.add(new ReplicaDigest(
                            node,
                            fields.get(0).toString(),
                            Long.parseLong(fields.get(1).toString()),
                            digest));
                }
            }
        }
        return digests;
    }
}
