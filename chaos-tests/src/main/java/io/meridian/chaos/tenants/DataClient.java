// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.client.RespNodeClient;
import io.meridian.chaos.client.RestNodeClient;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.tenants.Event.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import redis.clients.jedis.exceptions.JedisException;

/** Writes and reads the list of any database, over RESP and REST. Not thread-safe. */
final class DataClient implements AutoCloseable {
    /** The same in all databases, so that a request that reaches the wrong one finds data there. */
    private static final String KEY = "list";

    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final int CONNECTIONS_MAX = 24;

    /** A database is used and left alone for this long in turns, so that it falls asleep. */
    private static final long TURN_NANOS = Duration.ofSeconds(4).toNanos();

    private final ProcessCluster cluster;
    private final Tenants tenants;
    private final EventLog log;
    private final Random random;

    /** Connections stay open, so that some outlive their token. */
    private final SequencedMap<Login, NodeClient> connections = new LinkedHashMap<>();

    private record Login(int tenant, String node, String token) {}

    DataClient(ProcessCluster cluster, Tenants tenants, EventLog log, Random random) {
        this.cluster = cluster;
        this.tenants = tenants;
        this.log = log;
        this.random = random;
    }

    /** Sends one random request to a random node. */
    void step() {
        String node = Tenants.oneOf(cluster.layout().nodes(), random);
        if (cluster.state(node) == Cluster.State.DOWN) {
            return;
        }
        int draw = random.nextInt(100);
        if (draw < 72) {
            long turn = log.nanos() / TURN_NANOS;
            tenants.any(random, tenant -> tenant.isLive() && (turn + tenant.number()) % 2 == 0)
                    .ifPresent(tenant -> use(tenant, node, tenant.token()));
        } else if (draw < 84 && !connections.isEmpty()) {
            Login open = Tenants.oneOf(List.copyOf(connections.keySet()), random);
            tenants.any(random, tenant -> tenant.number() == open.tenant())
                    .ifPresent(tenant -> use(tenant, open.node(), open.token()));
        } else if (draw < 98) {
            tenants.any(random, tenant -> tenant.tokens().size() > (tenant.isLive() ? 1 : 0))
                    .ifPresent(tenant -> use(tenant, node, Tenants.oneOf(tenant.tokens(), random)));
        } else {
            tenants.any(random, Tenant::isLive).ifPresent(tenant -> forge(tenant, node));
        }
    }

    private void use(Tenant tenant, String node, String token) {
        if (random.nextBoolean()) {
            var _ = write(tenant, node, token);
        } else {
            var _ = read(
                    tenant.number(),
                    node,
                    token,
                    Tenants.oneOf(List.of(Level.LINEARIZABLE, Level.SESSION, Level.EVENTUAL), random));
        }
    }

    private void forge(Tenant victim, String node) {
        tenants.any(random, other -> other.isLive() && other.number() != victim.number())
                .ifPresent(other -> {
                    String token = victim.token().substring(0, secretStart(victim.token()))
                            + other.token().substring(secretStart(other.token()));
                    var _ = read(Kind.FORGED_READ, new Login(victim.number(), node, token), Level.EVENTUAL);
                });
    }

    /** A token has the form {@code mdb_<id>_<secret>}. */
    private static int secretStart(String token) {
        return token.indexOf('_', "mdb_".length()) + 1;
    }

    /** Appends a new value, and reads the list in the same session. Returns the write. */
    Event write(Tenant tenant, String node, String token) {
        String value = tenant.nextValue();
        EventLog.Pending pending = log.begin(tenant.number(), node);
        List<Answer> answers = send(
                new Login(tenant.number(), node, token),
                Level.SESSION,
                List.of(List.of("RPUSH", KEY, value), List.of("LRANGE", KEY, "0", "-1")));
        Event write = end(pending, Kind.WRITE, token, value, answers.getFirst());
        var _ = end(pending, Kind.READ, token, write.isOk() ? value : "", answers.getLast());
        return write;
    }

    Event read(int tenant, String node, String token, Level level) {
        return read(
                level == Level.LINEARIZABLE ? Kind.LINEARIZABLE_READ : Kind.READ,
                new Login(tenant, node, token),
                level);
    }

    private Event read(Kind kind, Login login, Level level) {
        EventLog.Pending pending = log.begin(login.tenant(), login.node());
        Answer answer =
                send(login, level, List.of(List.of("LRANGE", KEY, "0", "-1"))).getFirst();
        return end(pending, kind, login.token(), "", answer);
    }

    private List<Answer> send(Login login, Level level, List<List<String>> commands) {
        try {
            NodeClient client = connect(login);
            client.level(level);
            List<Answer> answers = client.send(commands);
            if (answers.getLast() instanceof Answer.Lost) {
                disconnect(login);
            }
            return answers;
        } catch (JedisException notSent) {
            disconnect(login);
            return Collections.nCopies(commands.size(), new Answer.Refused(String.valueOf(notSent.getMessage())));
        }
    }

    private NodeClient connect(Login login) {
        NodeClient client = connections.get(login);
        if (client != null) {
            return client;
        }
        if (random.nextInt(3) == 0) {
            return new RestNodeClient(cluster.rest(login.node()), login.token(), TIMEOUT);
        }
        if (connections.size() == CONNECTIONS_MAX) {
            disconnect(connections.firstEntry().getKey());
        }
        client = new RespNodeClient(RespConnection.open(cluster.resp(login.node()), login.token(), TIMEOUT));
        connections.put(login, client);
        return client;
    }

    private void disconnect(Login login) {
        try {
            Optional.ofNullable(connections.remove(login)).ifPresent(NodeClient::close);
        } catch (JedisException _) {
            // The node has closed it already.
        }
    }

    private static Event end(EventLog.Pending pending, Kind kind, String token, String value, Answer answer) {
        return switch (answer) {
            case Answer.Value(List<?> list) ->
                // The history keeps every read of a value.
                pending.end(
                        kind,
                        Outcome.OK,
                        token,
                        value,
                        list.stream().map(one -> one.toString().intern()).toList(),
                        "");
            case Answer.Value _, Answer.Nil _ -> pending.end(kind, Outcome.OK, token, value, List.of(), "");
            case Answer.Refused(String error) ->
                pending.end(
                        kind,
                        error.startsWith("UNKNOWN") ? Outcome.UNKNOWN : Outcome.FAIL,
                        token,
                        value,
                        List.of(),
                        error);
            case Answer.Lost(String reason) -> pending.end(kind, Outcome.UNKNOWN, token, value, List.of(), reason);
        };
    }

    @Override
    public void close() {
        List.copyOf(connections.keySet()).forEach(this::disconnect);
    }
}
