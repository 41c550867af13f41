// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Args;
import io.meridian.engine.RedisVersion;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Clients;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.CpuTime;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Host;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Shard;
import io.meridian.engine.family.AllCommands;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A node without a network: its connections, three settings and two INFO sections. */
public final class FakeHost implements Host, Clients {
    private final Map<String, String> settings =
            new TreeMap<>(Map.of("databases", "16", "maxclients", "10000", "maxmemory", "0"));
    private final Map<Long, Session> sessions = new LinkedHashMap<>();
    private final List<String> rules = new ArrayList<>();
    private Shard shard =
            new Shard("5".repeat(40), List.of(new Shard.Node("1".repeat(40), "127.0.0.1", 6379, 7400, true)));
    private int resets;
    private long lastSaveSeconds;

    long open(Session session) {
        long id = sessions.size() + 1L;
        sessions.put(id, session);
        return id;
    }

    /** Sets the nodes that CLUSTER reports. */
    public void shard(Shard now) {
        shard = now;
    }

    /** How often CONFIG RESETSTAT was called. */
    public int resets() {
        return resets;
    }

    @Override
    public long epochMicros() {
        return 1_700_000_000_000_042L;
    }

    @Override
    public CommandTable commands() {
        return AllCommands.TABLE;
    }

    @Override
    public byte[] random(int bytes) {
        return new byte[bytes];
    }

    @Override
    public Map<String, List<String>> info(Session session, Set<String> wanted, @Nullable DatabaseCounts counts) {
        Map<String, List<String>> sections = new LinkedHashMap<>();
        if (wanted.isEmpty() || wanted.contains("server")) {
            sections.put("Server", List.of("redis_version:" + RedisVersion.COMPATIBLE, "tcp_port:6379"));
        }
        if (wanted.isEmpty() || wanted.contains("clients")) {
            sections.put("Clients", List.of("connected_clients:" + sessions.size()));
        }
        return sections;
    }

    @Override
    public Shard shard(Session session) {
        return shard;
    }

    @Override
    public Map<String, String> settings(Session session) {
        return settings;
    }

    @Override
    public Reply configure(Session session, Map<String, String> changes) {
        settings.putAll(changes);
        return Reply.OK;
    }

    @Override
    public void save(Session session) {
        lastSaveSeconds = epochMicros() / 1_000_000;
    }

    @Override
    public long lastSaveSeconds(Session session) {
        return lastSaveSeconds;
    }

    @Override
    public void resetCounters(Session session) {
        resets++;
    }

    @Override
    public Collection<? extends Session> all() {
        return new ArrayList<>(sessions.values());
    }

    @Override
    public Optional<? extends Session> find(long id) {
        return Optional.ofNullable(sessions.get(id));
    }

    @Override
    public boolean kill(long id) {
        return sessions.remove(id) != null;
    }

    @Override
    public boolean unblock(long id, boolean withError) {
        return false;
    }

    /** There is no other node. */
    @Override
    public CompletableFuture<List<Reply>> askOtherNodes(Args line, Predicate<Reply> isFinal) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public Response findRedirectTarget(long id, Function<Boolean, Reply> then) {
        return then.apply(false);
    }

    @Override
    public void pause(long millis, boolean onlyWrites) {
        rules.add("pause " + millis + (onlyWrites ? " WRITE" : " ALL"));
    }

    @Override
    public void unpause() {
        rules.add("unpause");
    }

    /** The calls that affected all clients, such as CLIENT PAUSE, in order. */
    public List<String> rules() {
        return rules;
    }

    @Override
    public Reply memoryStats(Session session, DatabaseCounts counts) {
        return new Reply.Pairs(List.of(Reply.Bulk.of("keys.count"), Reply.ZERO));
    }

    @Override
    public String memoryAdvice(Session session, DatabaseCounts counts) {
        return "All is well.";
    }

    @Override
    public String allocatorStats(Session session) {
        return "heap: 1 byte";
    }

    @Override
    public CpuTime cpuTime() {
        return new CpuTime(20, 10);
    }

    @Override
    public Response digests(int database) {
        return new Reply.Status("digests");
    }
}
