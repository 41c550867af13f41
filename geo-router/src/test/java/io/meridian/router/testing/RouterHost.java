// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.RedisVersion;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.CpuTime;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Host;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Shard;
import io.meridian.engine.family.AllCommands;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A minimal host with a command table. */
public final class RouterHost implements Host {
    private final CommandTable commands;
    private Response digests = Reply.EMPTY_ARRAY;

    public RouterHost() {
        this(AllCommands.TABLE);
    }

    /** Uses another version's command table. */
    RouterHost(CommandTable commands) {
        this.commands = commands;
    }

    @Override
    public long epochMicros() {
        return System.currentTimeMillis() * 1000;
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public byte[] random(int bytes) {
        return new byte[bytes];
    }

    @Override
    public Map<String, List<String>> info(Session session, Set<String> sections, @Nullable DatabaseCounts counts) {
        return Map.of("Server", List.of("redis_version:" + RedisVersion.COMPATIBLE));
    }

    @Override
    public Shard shard(Session session) {
        return new Shard("5".repeat(40), List.of(new Shard.Node("1".repeat(40), "127.0.0.1", 6379, 7400, true)));
    }

    @Override
    public Map<String, String> settings(Session session) {
        return Map.of("databases", "16");
    }

    @Override
    public Reply configure(Session session, Map<String, String> changes) {
        return Reply.OK;
    }

    @Override
    public void save(Session session) {
        // There is no disk.
    }

    @Override
    public long lastSaveSeconds(Session session) {
        return 0;
    }

    @Override
    public void resetCounters(Session session) {
        // There is no INFO that would report them.
    }

    @Override
    public Reply memoryStats(Session session, DatabaseCounts counts) {
        return Reply.EMPTY_ARRAY;
    }

    @Override
    public String memoryAdvice(Session session, DatabaseCounts counts) {
        return "";
    }

    @Override
    public String allocatorStats(Session session) {
        return "";
    }

    /** Sets the response to MERIDIAN DIGEST. */
    public void answerDigests(Response response) {
        digests = response;
    }

    @Override
    public Response digests(int database) {
        return digests;
    }

    @Override
    public CpuTime cpuTime() {
        return new CpuTime(0, 0);
    }
}
