// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.SipHash;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.AccessPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Placement;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.User;
import io.meridian.metadata.limit.Quota;
import io.meridian.router.Router;
import io.meridian.router.acl.Credentials;
import io.meridian.router.acl.SigningKeys;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.Peers;
import io.meridian.router.stats.Counters;
import io.meridian.router.token.SessionTokens;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The only node, "us-1", of a cluster with one region, "us": a router on top of one {@link EngineReplica}. */
public final class SingleNode implements AutoCloseable {
    /** Opens database "main" as user "default". */
    public static final String TOKEN = "the-token-of-main";

    /** Opens database "main" as user "reader", who may not write. */
    public static final String READER_TOKEN = "the-token-of-a-reader";

    /** Opens database "other" as user "default". */
    public static final String OTHER_TOKEN = "the-token-of-other";

    /**
     * How long a request is held without a leader, or by a test. It is longer than any expected stall of the machine.
     */
    public static final long REQUEST_MILLIS = 3_000;

    public static final int KEY_BYTES_MAX = 1024;
    private static final int QUEUE_BYTES_MAX = 64 << 20;
    private static final long REQUEST_BUDGET_BYTES = 256 << 20;

    private static final SipHash KEYED = new SipHash(1, 2);
    private static final RegionId US = new RegionId("us");

    private final EngineReplica replica;
    private final Router router;
    private final Set<String> denials = ConcurrentHashMap.newKeySet();

    private SingleNode(Optional<String> anonymous, int queueBytesMax, long requestBudgetBytes, CommandTable commands) {
        this(credentials(anonymous), queueBytesMax, requestBudgetBytes, commands);
    }

    private SingleNode(Credentials credentials, int queueBytesMax, long requestBudgetBytes, CommandTable commands) {
        this(credentials, queueBytesMax, requestBudgetBytes, commands, REQUEST_MILLIS);
    }

    private SingleNode(
            Credentials credentials,
            int queueBytesMax,
            long requestBudgetBytes,
            CommandTable commands,
            long requestMillis) {
        // As one of many in its process, so that a small limit on requests does not shrink the whole budget.
        NodeBudget budget = new NodeBudget(16 * requestBudgetBytes, 0, 64);
        this.replica = new EngineReplica("us/0", "us-1", commands);
        credentials.signed().enable(new SigningKeys(AccessToken.of("the-signing-secret"), "test"));
        this.router = new Router(
                new Router.Settings("us-1", requestMillis, requestMillis, KEY_BYTES_MAX, queueBytesMax, budget),
                Topologies.of("us us-1"),
                Map.of("us/0", replica),
                credentials,
                new NoPeers(),
                new RouterHost(commands),
                new Counters(commands, this::audit, Optional.empty(), Environment.of(NodeClock.ofSystem())),
                tokens(),
                new BlockedClients(System::nanoTime, SharedBudget.standalone(1 << 24)),
                new LongReads(Environment.of(NodeClock.ofSystem())),
                Environment.of(NodeClock.ofSystem()));
    }

    /** Clients have to authenticate. */
    public static SingleNode locked() {
        return new SingleNode(Optional.empty(), QUEUE_BYTES_MAX, REQUEST_BUDGET_BYTES, AllCommands.TABLE);
    }

    /** A locked node whose group has no leader, and whose writes wait only briefly for one. */
    public static SingleNode withoutLeader() {
        SingleNode node = new SingleNode(
                credentials(Optional.empty()), QUEUE_BYTES_MAX, REQUEST_BUDGET_BYTES, AllCommands.TABLE, 100);
        node.replica.lead(false);
        return node;
    }

    /** A quota on commands per second and on connections. */
    public static Quota quota(Optional<Integer> commandsPerSecond, Optional<Integer> connections) {
        return new Quota(commandsPerSecond, Optional.empty(), connections, Optional.empty(), Optional.empty());
    }

    /** Applies this quota to database "main". */
    public static SingleNode with(Quota quota) {
        return new SingleNode(
                credentials(Optional.empty(), quota), QUEUE_BYTES_MAX, REQUEST_BUDGET_BYTES, AllCommands.TABLE);
    }

    /** Clients without credentials use database "main". */
    public static SingleNode open() {
        return open(QUEUE_BYTES_MAX);
    }

    /** An open node with a different transaction size limit. */
    public static SingleNode open(int queueBytesMax) {
        return new SingleNode(Optional.of("main"), queueBytesMax, REQUEST_BUDGET_BYTES, AllCommands.TABLE);
    }

    /** An open node with this budget for large requests. */
    public static SingleNode withRequestBudget(long bytes) {
        return new SingleNode(Optional.of("main"), QUEUE_BYTES_MAX, bytes, AllCommands.TABLE);
    }

    /** An open node with another version's command table. */
    public static SingleNode open(CommandTable commands) {
        return new SingleNode(Optional.of("main"), QUEUE_BYTES_MAX, REQUEST_BUDGET_BYTES, commands);
    }

    /** Databases "main" and "other"; clients without credentials use the one named, if any. */
    public static Credentials credentials(Optional<String> anonymous) {
        return credentials(anonymous, Quota.NONE);
    }

    /** Applies this quota to database "main". */
    public static Credentials credentials(Optional<String> anonymous, Quota quota) {
        return new Credentials(
                new Catalog(
                        List.of(
                                database(
                                        "main",
                                        0,
                                        quota,
                                        List.of(user("default", TOKEN, false), user("reader", READER_TOKEN, true))),
                                database("other", 1, Quota.NONE, List.of(user("default", OTHER_TOKEN, false)))),
                        anonymous),
                AllCommands.TABLE);
    }

    /** The peers of a node that has none. */
    public static Peers noPeers() {
        return new NoPeers();
    }

    public Router router() {
        return router;
    }

    private void audit(AuditEvent event) {
        if (event.result() == AuditEvent.Result.DENIED) {
            denials.add(String.join(
                    " ", event.database(), event.who(), event.withoutPort().from(), event.reason()));
        }
    }

    /** The distinct denials in the audit log, each as "database user host reason". */
    public Set<String> denials() {
        return denials;
    }

    /** Changes the access policy of database "main" while the node runs. */
    public void restrict(AccessPolicy policy) {
        Database main = router.catalog().find("main").orElseThrow();
        router.catalog()
                .put(new Database(
                        main.name(),
                        main.id(),
                        main.placement(),
                        main.resp(),
                        main.rest(),
                        main.maxMemory(),
                        main.maxMemoryPolicy(),
                        main.quota(),
                        main.users(),
                        policy,
                        main.time(),
                        main.sleepAfter(),
                        main.coldValues(),
                        main.record()));
    }

    /** Adds a database as if it had been created at run time, and returns its token. */
    public String addCreated(int number) {
        int id = CreatedDatabases.FIRST_ID + number;
        router.catalog().put(CreatedDatabases.of(id));
        return CreatedDatabases.token(id, 0);
    }

    public EngineReplica replica() {
        return replica;
    }

    /** Session tokens as this node writes and reads them. */
    public static SessionTokens tokens() {
        return new SessionTokens(KEYED::hash);
    }

    @Override
    public void close() {
        replica.close();
    }

    private static Database database(String name, int id, Quota quota, List<User> users) {
        return new Database(
                name,
                id,
                new Placement(US),
                Consistency.SESSION,
                Consistency.EVENTUAL,
                Optional.empty(),
                Optional.empty(),
                quota,
                users);
    }

    private static User user(String name, String token, boolean isReadOnly) {
        return new User(name, AccessToken.of(token), isReadOnly, Optional.empty());
    }
}
