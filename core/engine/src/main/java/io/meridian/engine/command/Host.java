// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The node as local commands see and change it. Thread-safe. */
public interface Host {
    /** For {@link #digests(int)}; no client has this database id. */
    int ALL_DATABASES = Integer.MIN_VALUE;

    /** The wall clock, for TIME. */
    long epochMicros();

    CommandTable commands();

    /** Cryptographically secure random bytes, for passwords. */
    byte[] random(int bytes);

    /**
     * INFO: the lines of each section ("Server", "Clients" and so on), in order.
     *
     * @param sections lower-case names, including "default", "all" and "everything"; empty for the default set.
     *     Unknown names are ignored
     * @param counts the sizes of the session's database; null if they are unknown, or if no section shows them
     */
    Map<String, List<String>> info(Session session, Set<String> sections, @Nullable DatabaseCounts counts);

    /** CLUSTER: the nodes of this region, with the addresses at which this client reaches them. */
    Shard shard(Session session);

    /** CONFIG GET: all settings for the session's database, sorted by their lower-case Redis names. */
    Map<String, String> settings(Session session);

    /**
     * CONFIG SET: applies all changes or none, and returns OK or an error.
     *
     * <p>Names are lower-case keys of {@link #settings}. Changes affect only this node, and never clients of other
     * databases.
     */
    Reply configure(Session session, Map<String, String> changes);

    /** This node's heap limit for a database, in bytes; {@link Long#MAX_VALUE} if there is none. */
    default long memoryBytesMax(int database) {
        return Long.MAX_VALUE;
    }

    /** MEMORY STATS, with Redis' field names. */
    Reply memoryStats(Session session, DatabaseCounts counts);

    /** MEMORY DOCTOR: a prose report on how much memory the session's database has left. */
    String memoryAdvice(Session session, DatabaseCounts counts);

    /** MEMORY MALLOC-STATS: the allocator's statistics, as text. */
    String allocatorStats(Session session);

    /** The CPU time that the node's process has used since it started. */
    CpuTime cpuTime();

    /** SAVE and BGSAVE: sets the save point of the session's database to now, for LASTSAVE and INFO. */
    void save(Session session);

    /** LASTSAVE: the last save point of the session's database, in Unix seconds. */
    long lastSaveSeconds(Session session);

    /** CONFIG RESETSTAT. */
    void resetCounters(Session session);

    /**
     * MERIDIAN DIGEST: for each group its name, applied index and hex digest, or an error if no digest is available.
     *
     * <p>A digest covers only this database, or the whole group if it has no other. The reply is deferred, because all
     * keys must be read.
     */
    Response digests(int database);

    /** The digests of whole groups, across all databases; not for a tenant's client. */
    default Response digests() {
        return digests(ALL_DATABASES);
    }
}
