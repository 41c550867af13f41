// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Clients;
import io.meridian.engine.command.CommandDiagnostics;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Host;
import io.meridian.engine.command.Session;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.placement.Layout;
import io.meridian.router.acl.Credentials;
import io.meridian.router.blocking.BlockingCommands;
import io.meridian.router.common.Access;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.ClientContext;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.SessionWaits;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.edge.CacheLinks;
import io.meridian.router.edge.EdgeCommands;
import io.meridian.router.peer.RemoteClients;
import io.meridian.router.pubsub.Subscriptions;
import io.meridian.router.quota.ClientQuota;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Routing;
import io.meridian.router.script.ScriptCalls;
import io.meridian.router.session.CommandRecorder;
import io.meridian.router.session.CountsReader;
import io.meridian.router.session.GroupAccess;
import io.meridian.router.session.Login;
import io.meridian.router.session.NewPasswords;
import io.meridian.router.session.PipelineOrder;
import io.meridian.router.session.Reads;
import io.meridian.router.session.SessionParts;
import io.meridian.router.session.Transactions;
import io.meridian.router.session.WakeWait;
import io.meridian.router.session.Writes;
import io.meridian.router.stats.Incident;
import io.meridian.router.stats.SessionDiagnostics;
import io.meridian.router.stats.SessionTraces;
import io.meridian.router.stats.Traffic;
import io.meridian.router.tracking.TrackedKeys;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One client's session: wires its parts together, and is their interface to the frontend. {@link Dispatcher} decides
 * where each command runs.
 *
 * <p>Confined to the event loop. {@link #execute} accepts commands one at a time. Their replies may arrive in any
 * order, each at its own sink.
 */
public final class RouterSession implements Session {
    /** Enough for the reply of a healthy group in any region. */
    private static final long DISCONNECT_MILLIS = 500;

    private final NodeContext context;
    private final Credentials credentials;
    private final Sessions sessions;
    private final RemoteClients remoteClients;
    private final LoopContext loopContext;
    private final Connection connection;
    private final ClientState clientState;
    private final Routing routing;
    private final CountsReader counts;
    private final ReadConsistency consistency;
    private final Login login;
    private final Reads reads;
    private final Transactions transactions;
    private final Subscriptions subscriptions;
    private final TrackedKeys tracking;
    private final SessionWaits waits;
    private final PipelineOrder order;
    private final BlockingCommands blocked;
    private final Writes writes;
    private final Dispatcher dispatcher;
    private final EdgeCommands edge;
    private final CommandRecorder recorder;
    private final ClientQuota quota;
    private final Backpressure backpressure;
    private final SessionDiagnostics diagnostics;
    // Set by the killing thread. The connection closes later on its own thread, and must run nothing until then.
    private volatile boolean isKilled;
    private boolean isClosed;
    // The database under which Sessions lists this session.
    private int listedIn = ClientState.NO_DATABASE;

    RouterSession(NodeParts node, LoopContext loopContext, Frontend frontend, Connection connection) {
        this.context = node.context();
        this.credentials = node.credentials();
        this.sessions = node.sessions();
        this.remoteClients = node.tracking().remoteClients();
        this.loopContext = loopContext;
        this.connection = connection;
        this.clientState = new ClientState(sessions.nextId(), connection, context.environment());
        this.backpressure = new Backpressure(connection, this::unanswered);
        this.waits = new SessionWaits(context);

        ClientContext client =
                new ClientContext(context, loopContext.loop(), connection, clientState, backpressure, this::unanswered);
        this.routing = new Routing(client, node.layouts(), node.routeTable(), new RoutingListener());
        this.consistency = new ReadConsistency(
                client,
                waits,
                routing,
                node.routeTable(),
                node.peers(),
                loopContext.groups().readRounds(),
                node.tokens(),
                this::isInExec);
        this.tracking = new TrackedKeys(client, routing, node.tracking(), loopContext.trackingTable());
        this.subscriptions = new Subscriptions(client, routing, node.pubSub(), loopContext.listeners());
        this.quota = new ClientQuota(client, node.quotas(), loopContext.traffic());
        this.diagnostics = new SessionDiagnostics(client, node.counters(), node.monitors(), this::isInExec);
        ScriptCalls scripts = new ScriptCalls(
                client,
                routing,
                tracking,
                node.scriptCache(),
                node.counters(),
                node.monitors(),
                quota,
                this::deniedInScript);
        this.recorder =
                new CommandRecorder(client, quota, scripts, loopContext.timing(), node.counters(), node.monitors());

        SessionParts parts = new SessionParts(
                client, waits, routing, consistency, tracking, subscriptions, quota, scripts, recorder);
        GroupAccess groups = loopContext.groups();
        this.login = new Login(frontend, parts, credentials, node.aclLog(), this::ownTransactions, this::revoke);
        this.reads = new Reads(parts, login, groups, this::isWatching);
        this.order = new PipelineOrder(groups.proposalBuffers(), routing, consistency, reads);
        CacheLinks links = node.edge().links();
        this.writes = new Writes(parts, login, order, groups, node.pubSub(), (to, at) -> links.wrote(client, to, at));
        this.blocked =
                new BlockingCommands(parts, login, order, reads, writes, groups, node.awaitedKeys(), () -> isKilled);
        this.transactions = new Transactions(this, parts, login, order, reads, writes);
        LocalCommands localCommands = new LocalCommands(this, parts, order, writes, transactions, node.remotes());
        this.counts = new CountsReader(parts, groups.reader());
        this.dispatcher = new Dispatcher(
                parts,
                new Dispatcher.Checks(
                        login,
                        new NewPasswords(parts, login, credentials.sasl()),
                        order,
                        sessions.rules().pauses(),
                        new WakeWait(parts, transactions, groups.peers()::call)),
                new Dispatcher.Runners(reads, writes, blocked, localCommands, transactions));
        this.edge = new EdgeCommands(node.edge(), this, parts, login, order, dispatcher::offer);

        admit(frontend.allowsAnonymous() ? credentials.anonymous() : Optional.empty());
        sessions.opened(this);
    }

    /**
     * Ends the session after its connection has closed. All waits are cancelled. Writes in flight continue, and their
     * replies are discarded.
     */
    public void close() {
        order.close();
        dispatcher.close();
        edge.close();
        sessions.closed(this);
        enter(ClientState.NO_DATABASE);
        isClosed = true;
        reads.cancelAll();
        waits.cancelAll();
        subscriptions.removeAll();
        tracking.stop();
        recorder.stopMonitoring();
        quota.leave();
        loopContext.groups().proposalBuffers().forget(backpressure);
    }

    /**
     * Offers one command.
     *
     * @param line valid only until this returns
     * @return false if the command was not accepted; it had no effect, and must be offered again after
     *     {@link Connection#resume}
     */
    public boolean execute(Args line, ReplySink sink) {
        if (isKilled) {
            return backpressure.apply();
        }
        boolean isAccepted = edge.handles(line) ? edge.offer(line, sink) : dispatcher.offer(line, sink);
        recorder.offerEnded();
        if (isAccepted) {
            quota.commandHandled();
        }
        if (blocked.hasClientClosed()) {
            dropInputIfWaiting();
        }
        return isAccepted;
    }

    /**
     * Marks the arrival of more commands. A frontend must call it before it first offers a command that its client may
     * have sent after the previous call; otherwise that command would read at an outdated read index.
     */
    public void inputArrived() {
        consistency.gate().reset();
    }

    /** Whether the last offered command waits for a read index, which usually takes one local round trip. */
    public boolean awaitsReadIndex() {
        return consistency.gate().isWaiting();
    }

    /** Selects a numbered database for a frontend without SELECT. Throws if the user may not run that command. */
    public void select(int number) {
        if (number != 0) {
            Args line = Args.of("SELECT", Integer.toString(number));
            login.check(context.commands().require(line), line);
        }
        client().select(number);
    }

    /** Like {@link #execute}, for an internal command that the frontend itself needs. No ACL rule applies to it. */
    public boolean executeInternal(Args line, ReplySink sink) {
        login.permit(line);
        return execute(line, sink);
    }

    /**
     * Whether a new write would queue behind a command that may wait for hours, such as BLPOP or WAIT. If so,
     * {@link Connection#resume} is called when that command is answered.
     */
    public boolean isQueuedBehindWait() {
        boolean isBehind = order.isSuspended() || blocked.isBlocked() || (waits.isAny() && order.unanswered() > 0);
        if (isBehind) {
            var _ = backpressure.apply();
        }
        return isBehind;
    }

    /** Ends backpressure if all commands are answered; may be called from any thread. */
    void resume() {
        loopContext.run(backpressure::releaseIfAllAnswered);
    }

    /**
     * Closes the connection if the client has been idle for longer than this and waits for nothing; may be called from
     * any thread.
     */
    void closeIfIdleFor(int seconds) {
        if (clientState.idleSeconds() > seconds) {
            loopContext.run(() -> {
                if (clientState.idleSeconds() > seconds
                        && order.unanswered() == 0
                        && !backpressure.isOn()
                        && !clientState.isListening()) {
                    kill();
                }
            });
        }
    }

    /**
     * Closes the connection after the replies in flight, which may hold popped elements, or else after a short wait.
     * Any thread may call it.
     */
    public void disconnectSoon() {
        loopContext.run(() -> {
            if (!isClosed) {
                waits.abort();
                connection.closeAfterReply();
                loopContext.loop().schedule(this::kill, DISCONNECT_MILLIS);
            }
        });
    }

    ClientState clientState() {
        return clientState;
    }

    /** The counters for the bytes that the frontend reads and writes. */
    public Traffic traffic() {
        return quota.socketTraffic();
    }

    /** The reply size limit of the database's quota. The node's own limit also applies. */
    public long replyBytesMax() {
        return quota.replyBytesMax();
    }

    /** Counts an incident of this client for INFO. */
    public void count(Incident incident) {
        recorder.counters().count(incident);
    }

    /** Records for ACL LOG that a command in one of this session's scripts was denied. */
    private void deniedInScript(Denial denial) {
        login.deniedInScript(denial);
    }

    /** Null if the node exports no traces. */
    public @Nullable SessionTraces traces() {
        return recorder.traces();
    }

    private Transactions ownTransactions() {
        return transactions;
    }

    Writes writes() {
        return writes;
    }

    /**
     * Whether the last accepted command may write. If its reply is too large, the error must say that it was applied.
     */
    public boolean acceptedWrite() {
        return dispatcher.acceptedWrite();
    }

    /** The page that a sink is receiving at this moment, or null. A frontend that cannot send it must drop it. */
    public Reads.@Nullable Page deliveredPage() {
        return reads.deliveredPage();
    }

    /**
     * Prefetches the keys that the next commands are likely to use. This has no visible effect.
     *
     * @param keys consumed, if at all, before this returns
     * @return false, without prefetching, unless a read was answered locally in this loop iteration and no reply is
     *     outstanding
     */
    public boolean fetchAhead(Iterator<Bytes> keys) {
        return reads.fetchAhead(keys);
    }

    /** Handles the client closing its side of the connection, see {@link BlockingCommands#clientClosed}. */
    public void clientClosed() {
        blocked.clientClosed();
        dropInputIfWaiting();
    }

    /** As in Redis, no further command runs for a client that closes while it is paused or in WAIT. */
    private void dropInputIfWaiting() {
        if (dispatcher.isPaused() || waits.isAnyRequested()) {
            connection.closeAfterReply();
        }
    }

    /** Whether the client is blocked, paused or in WAIT. Its frontend must then keep reading, to notice a close. */
    public boolean isWaiting() {
        return blocked.isBlocked() || dispatcher.isPaused() || waits.isAnyRequested();
    }

    /** Whether the last command is blocked. No later command is processed meanwhile. */
    public boolean isBlocked() {
        return blocked.isBlocked();
    }

    /** CLIENT UNBLOCK; may be called from any thread. Returns false if no command is blocked. */
    boolean unblock(boolean withError) {
        return blocked.unblock(withError);
    }

    /**
     * Whether an HTTP request may start. It may not while this node has yet to apply the previous request's ACL
     * changes, which could revoke the token. If not, {@link Connection#resume} is called when it may.
     */
    public boolean mayBeginRequest() {
        return !order.isSuspended() || backpressure.apply();
    }

    /**
     * Starts an HTTP request. It gets its own last-read status and token claims, and its commands share one request
     * timeout.
     */
    public void beginRequest() {
        // The clock and the replica's staleness are read once per iteration, and a new request must read them again.
        loopContext.readEnded();
        consistency.beginRequest();
        waits.beginRequest();
        login.signed(Provenance.NONE);
        dispatcher.signatures().begin(null);
    }

    /** Marks the writes of the current HTTP request as authorized by a signature that this command has recorded. */
    public void signed(long createdSeconds, Args claimLine) {
        login.signed(createdSeconds);
        dispatcher.signatures().begin(claimLine);
    }

    /**
     * Turns the request into an event stream, whose commands may wait without the request timeout.
     *
     * @param command the command that started the stream, which must not be modified; the client is disconnected
     *     when it may no longer run it
     */
    public void startsStream(Args command) {
        waits.endRequest();
        login.startsStream(command);
    }

    /** Whether the last offered command waits for other clients, for a pause or for a quota. */
    public boolean isDelayed() {
        return dispatcher.isPostponed() || waits.isAny();
    }

    /** Whether the last offered command waits for a quota. */
    public boolean isThrottled() {
        return quota.isDelaying();
    }

    /** Notes a request that is not a Redis command for CLIENT LIST, and returns the access that applies to it. */
    public Optional<Access> accessFor(String request) {
        clientState.touch();
        clientState.ran(request);
        return Optional.ofNullable(login.currentAccess());
    }

    /** See {@link PipelineOrder#whenWritesDrained}. */
    void whenWritesDrained(Runnable action) {
        order.whenWritesDrained(action);
    }

    private boolean isWatching() {
        return transactions.watchCount() > 0;
    }

    /** The estimated heap size of the commands queued since MULTI and of the watched keys. */
    public long queuedBytes() {
        return transactions.memory();
    }

    /** The length of the names that the client has chosen. */
    public int nameBytes() {
        return clientState.nameBytes();
    }

    /**
     * Answers the commands that could wait indefinitely, because the node is stopping. Called on the given loop's
     * thread.
     *
     * @return the number of commands still unanswered; 0 for a session of another loop
     */
    public int abortWaits(LoopContext of) {
        if (of != loopContext) {
            return 0;
        }
        waits.abort();
        return order.unanswered() + (connection.hasRunningHandler() || dispatcher.isReading() ? 1 : 0);
    }

    /** The number of accepted commands that are not answered yet. */
    private int unanswered() {
        return order.unanswered();
    }

    int databaseId() {
        return login.databaseId();
    }

    /** See {@link Routing#current}. */
    GroupRoute route() {
        return routing.current();
    }

    /** See {@link PipelineOrder#isAnyInFlight}. */
    boolean isAnyInFlight() {
        return order.isAnyInFlight();
    }

    /** Resumes the session after keys of its database moved to another group. */
    void moved() {
        tracking.moved();
        blocked.moved();
        backpressure.releaseIfAllAnswered();
    }

    /** Whether EXEC is running its local commands right now. None of them may block. */
    private boolean isInExec() {
        return transactions.isRunning();
    }

    /** Switches to the access that a credential grants. A change of database resets the session's minimum indexes. */
    public void admit(Optional<Access> opened) {
        login.admit(opened);
    }

    /** Neither limits nor meters the following commands as the database's, until the next {@link #admit}. */
    public void exemptFromQuota() {
        quota.enter(Traffic.UNAUTHENTICATED);
    }

    private void enter(int database) {
        if (!isClosed && database != listedIn) {
            sessions.switched(this, listedIn, database);
            listedIn = database;
        }
    }

    /** Reloads the client's permissions after its database or that database's users have changed. */
    void usersChanged() {
        boolean wasWaiting = login.isProvisional();
        login.renew();
        var _ = edge.checkLink();
        if (wasWaiting) {
            backpressure.releaseIfAllAnswered();
        }
    }

    LoopContext loopContext() {
        return loopContext;
    }

    /** The database that the session's memory counts for in the {@link NodeBudget}. */
    public int chargedDatabase() {
        return login.access().isPresent() ? login.databaseId() : NodeBudget.NO_DATABASE;
    }

    public Optional<Access> access() {
        return login.access();
    }

    @Override
    public Session.Client client() {
        return clientState;
    }

    @Override
    public Session.Authentication login() {
        return login;
    }

    @Override
    public Session.TransactionControl transactions() {
        return transactions;
    }

    /**
     * Starts an idempotent transaction. It is applied once, and a retry gets the same reply.
     *
     * @param key the client's idempotency key, scoped to its user
     * @param content a hash of the request; a different request with the same key is rejected
     * @param isImplied whether the client sent plain commands rather than a transaction, and so needs no permission
     *     for EXEC
     */
    public void beginIdempotent(Bytes key, long content, boolean isImplied) {
        var _ = transactions.begin();
        long memoryBytesMax = host().memoryBytesMax(databaseId());
        transactions.withIdempotencyKey(new Transaction.IdempotencyKey(key, content, memoryBytesMax), isImplied);
    }

    @Override
    public ReadConsistency consistencyControl() {
        return consistency;
    }

    @Override
    public TrackedKeys tracking() {
        return tracking;
    }

    @Override
    public Subscriptions subscriptions() {
        return subscriptions;
    }

    @Override
    public CommandDiagnostics diagnostics() {
        return diagnostics;
    }

    @Override
    public Host host() {
        return context.host();
    }

    @Override
    public Clients clients() {
        return sessions.visibleTo(this, remoteClients);
    }

    @Override
    public CompletableFuture<Optional<DatabaseCounts>> readCounts() {
        return counts.read();
    }

    @Override
    public void reset() {
        transactions.reset();
        subscriptions.removeAll();
        tracking.stop();
        recorder.stopMonitoring();
        clientState.reset();
        admit(credentials.anonymous());
    }

    /** Delivers another client's invalidation to this one (REDIRECT); may be called from any thread. */
    void receiveRedirected(Reply keys) {
        loopContext.run(() -> tracking.receiveRedirected(keys));
    }

    /**
     * Disconnects a client that has lost its access. If its own command may be the cause, that command is answered
     * first, as in Redis (acl.c, ACLFreeUserAndKillClients), and the client receives nothing else meanwhile.
     */
    private void revoke() {
        if (edge.checkLink()) {
            return;
        }
        if (order.isSuspended()) {
            subscriptions.removeAll();
            tracking.stop();
            recorder.stopMonitoring();
            connection.closeAfterReply();
        } else {
            kill();
        }
    }

    /** Closes the connection; may be called from any thread. None of its commands starts after this returns. */
    public void kill() {
        isKilled = true;
        connection.kill();
    }

    private final class RoutingListener implements Routing.Listener {
        @Override
        public void entered(int database) {
            enter(database);
        }

        @Override
        public void groupChanged() {
            tracking.forgetWrites();
        }

        @Override
        public void fencePassed(GroupRoute route, Layout.Fence fence) {
            consistency.minIndexes().raise(route, fence.incarnation(), fence.index());
        }
    }
}
