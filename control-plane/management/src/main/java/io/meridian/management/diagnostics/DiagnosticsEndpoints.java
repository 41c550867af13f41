// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import io.meridian.engine.Args;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Denial;
import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.redis.DataAccess;
import io.meridian.management.redis.DataGrant;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.diagnostics.DatabaseInspector;
import io.meridian.router.diagnostics.DatabaseInspector.Answers;
import io.meridian.router.diagnostics.MergedMonitor;
import io.meridian.router.listener.ClientPort;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Shows what a database's clients are doing, on all nodes. The routes reveal keys and values, so the caller's database
 * user must be allowed to run the command that shows the same on one node.
 */
public final class DiagnosticsEndpoints {
    private static final String PATH = "/v2/redis/database/{id}/";
    private static final String EVENT_STREAM = "text/event-stream";

    private static final int LIST_DEFAULT = 200;
    private static final int LIST_MAX = 1_000;
    private static final int KEYS_DEFAULT = 50;
    private static final int KEYS_MAX = 200;
    private static final int SECONDS_DEFAULT = 3;
    private static final int SECONDS_MAX = 10;
    private static final int SEARCH_CHARS_MAX = 200;
    private static final long STOP_SECONDS_MAX = 1;

    private final NodeClock clock;
    private final DataAccess dataAccess;
    private final DatabaseInspector diagnostics;
    private final CommandTable commands;
    private final Audit audit;
    private final Set<EventOutbox> openMonitors = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** The result of a reset. */
    public record SlowLogReset(
            @Doc("The nodes that have cleared their log.") List<String> nodes,

            @Doc("The nodes that did not answer, and may or may not have cleared it.")
            List<String> missingNodes) {}

    /** The result of a kill. */
    public record KilledClient(
            @Doc("The node that it was connected to.") String node) {}

    /** @param audit the node's audit log */
    public DiagnosticsEndpoints(
            DataAccess dataAccess, DatabaseInspector diagnostics, CommandTable commands, Audit audit, NodeClock clock) {
        this.clock = clock;
        this.dataAccess = dataAccess;
        this.diagnostics = diagnostics;
        this.commands = commands;
        this.audit = audit;
    }

    public List<Endpoint> all() {
        return List.of(
                named("getSlowLog", "Returns a database's slow commands on all nodes.")
                        .at(HttpMethod.GET, PATH + "slowlog")
                        .query("limit", range(LIST_DEFAULT, LIST_MAX))
                        .returns(SlowCommands.class, this::slowLog),
                named("resetSlowLog", "Clears a database's slow log on all nodes.")
                        .at(HttpMethod.DELETE, PATH + "slowlog")
                        .returns(SlowLogReset.class, this::resetSlowLog),
                named("listClients", "Lists a database's clients on all nodes.")
                        .at(HttpMethod.GET, PATH + "clients")
                        .query("search", "Part of an id, node, address, name, user, library or last command.")
                        .query("limit", range(LIST_DEFAULT, LIST_MAX))
                        .returns(ConnectedClients.class, this::clients),
                named("killClient", "Disconnects one client of a database, on any node.")
                        .at(HttpMethod.DELETE, PATH + "clients/{client}")
                        .returns(KilledClient.class, this::kill),
                named("monitorDatabase", "Streams the commands that all nodes receive for a database.")
                        .at(HttpMethod.GET, PATH + "monitor")
                        .returnsRaw(List.of(EVENT_STREAM), this::monitor),
                named("sampleHotKeys", "Counts a database's commands by key on all nodes, for a few seconds.")
                        .at(HttpMethod.GET, PATH + "hotkeys")
                        .query("seconds", range(SECONDS_DEFAULT, SECONDS_MAX))
                        .query("limit", range(KEYS_DEFAULT, KEYS_MAX))
                        .returns(HotKeySample.class, this::hotKeys));
    }

    /** Ends all monitors because the node is stopping, and waits briefly until their clients have been told. */
    public void endMonitors() {
        isStopping = true;
        CompletableFuture.allOf(openMonitors.stream().map(EventOutbox::closed).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    private static Endpoint.Builder named(String name, String summary) {
        return Endpoint.named(name, summary, Permission.USE_DATA);
    }

    private static String range(int defaultValue, int max) {
        return "From 1 to " + max + "; the default is " + defaultValue + ".";
    }

    // ---------------------------------------------------------------- handlers

    private SlowCommands slowLog(ApiCall call) {
        Access access = open(call, "SLOWLOG", "GET").access();
        int limit = call.count("limit", LIST_DEFAULT, 1, LIST_MAX);
        return SlowCommands.of(
                diagnostics.slowLog(access.databaseId(), access.definition().isManaged(), limit), limit);
    }

    private SlowLogReset resetSlowLog(ApiCall call) {
        DataGrant grant = openForChange(call, "SLOWLOG", "RESET");
        Answers answers = diagnostics.resetSlowLog(grant.access().databaseId());
        record(call, grant, "SLOWLOG RESET", AuditEvent.Result.DONE);
        DataAccess.audit(call, grant, AuditAction.RESET_SLOW_LOG, grant.record().getLabel());
        return new SlowLogReset(List.copyOf(answers.byNode().keySet()), answers.missingNodes());
    }

    private ConnectedClients clients(ApiCall call) {
        Access access = open(call, "CLIENT", "LIST").access();
        int limit = call.count("limit", LIST_DEFAULT, 1, LIST_MAX);
        String search = call.query("search").orElse("");
        if (search.length() > SEARCH_CHARS_MAX) {
            throw ApiErrors.invalid("the parameter 'search' may have " + SEARCH_CHARS_MAX + " characters");
        }
        return ConnectedClients.of(diagnostics.clients(access.databaseId(), search, limit), limit);
    }

    private KilledClient kill(ApiCall call) {
        DataGrant grant = openForChange(call, "CLIENT", "KILL");
        String id = call.path("client");
        if (!id.matches("[1-9][0-9]{0,17}")) {
            throw ApiErrors.invalid("a client's id is a positive whole number");
        }
        Answers answers = diagnostics.kill(grant.access().databaseId(), Long.parseLong(id));
        Optional<String> node = answers.byNode().entrySet().stream()
                .filter(reply -> reply.getValue().getTotal() > 0)
                .map(Map.Entry::getKey)
                .findFirst();
        String command = "CLIENT KILL ID " + id;
        if (node.isPresent()) {
            record(call, grant, command, AuditEvent.Result.DONE);
            DataAccess.audit(call, grant, AuditAction.KILL_CLIENT, "client " + id + " on " + node.get());
            return new KilledClient(node.get());
        }
        if (answers.missingNodes().isEmpty()) {
            record(call, grant, command, AuditEvent.Result.REFUSED);
            throw ApiErrors.notFound("there is no such client: it may have disconnected");
        }
        record(call, grant, command, AuditEvent.Result.UNKNOWN);
        throw ApiErrors.unknownOutcome("the client may be connected to a node that did not answer: "
                + String.join(", ", answers.missingNodes()));
    }

    private Response monitor(ApiCall call) {
        DataGrant grant = open(call, "MONITOR");
        MergedMonitor monitor = diagnostics
                .monitor(grant.access().databaseId(), grant.record().getOwner())
                .orElseThrow(DiagnosticsEndpoints::tooManyTaps);
        record(call, grant, "MONITOR", AuditEvent.Result.DONE);
        // Otherwise nginx holds the events back.
        call.responseHeader("X-Accel-Buffering", "no");
        EventOutbox events = MonitorStream.start(monitor, () -> mayStillRun(grant, "MONITOR"), () -> isStopping, clock);
        openMonitors.add(events);
        var _ = events.closed().thenRun(() -> openMonitors.remove(events));
        return Response.stream(EVENT_STREAM, events);
    }

    private HotKeySample hotKeys(ApiCall call) {
        DataGrant grant = open(call, "HOTKEYS", "GET");
        int seconds = call.count("seconds", SECONDS_DEFAULT, 1, SECONDS_MAX);
        int limit = call.count("limit", KEYS_DEFAULT, 1, KEYS_MAX);
        Answers answers;
        try {
            answers = diagnostics
                    .sampleKeys(grant.access().databaseId(), grant.record().getOwner(), Duration.ofSeconds(seconds))
                    .orElseThrow(DiagnosticsEndpoints::tooManyTaps);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ApiErrors.unavailable("the node is stopping");
        }
        if (!mayStillRun(grant, "HOTKEYS", "GET")) {
            throw ApiErrors.forbidden("access to the database ended during the sample");
        }
        return HotKeySample.of(answers, seconds, limit);
    }

    private static HttpException tooManyTaps() {
        return ApiErrors.tooManyRequests(
                "too many monitors and samples are running; one owner's databases may have "
                        + DatabaseInspector.TAPS_PER_OWNER_MAX + ". Close one, or try again later",
                5);
    }

    // ---------------------------------------------------------------- permissions and audit

    private DataGrant open(ApiCall call, String... command) {
        DataGrant grant = dataAccess.open(call, call.path("id"));
        Optional<Denial> denial = denial(grant.access(), command);
        if (denial.isPresent()) {
            throw ApiErrors.forbidden(denial.get().line());
        }
        return grant;
    }

    /** A read-only key or token changes nothing here, whatever ACL SETUSER has allowed the read-only user. */
    private DataGrant openForChange(ApiCall call, String... command) {
        DataGrant grant = open(call, command);
        if (call.principal().isReadOnly()) {
            throw ApiErrors.forbidden("a read-only credential cannot change anything");
        }
        return grant;
    }

    private boolean mayStillRun(DataGrant grant, String... command) {
        return grant.current().filter(now -> denial(now, command).isEmpty()).isPresent();
    }

    private Optional<Denial> denial(Access access, String... command) {
        Args line = Args.of(command);
        return access.permissions().denial(commands.find(line).orElseThrow().spec(), line);
    }

    /** Writes to the node's audit log, as the command itself would. */
    private void record(ApiCall call, DataGrant grant, String command, AuditEvent.Result result) {
        audit.record(new AuditEvent(
                AuditEvent.Kind.COMMAND,
                call.principal().actor(),
                grant.access().database(),
                ClientPort.text(call.request().peer().remote()),
                command,
                result,
                ""));
    }
}
