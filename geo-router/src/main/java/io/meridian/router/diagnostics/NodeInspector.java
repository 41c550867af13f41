// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import io.meridian.engine.Casing;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.command.CommandDiagnostics.SlowCommand;
import io.meridian.engine.command.NodeClients;
import io.meridian.engine.command.Session;
import io.meridian.proto.InspectReply;
import io.meridian.proto.InspectRequest;
import io.meridian.proto.ObservedCommand;
import io.meridian.router.common.Environment;
import io.meridian.router.common.NodeContext;
import io.meridian.router.stats.Monitors;
import io.meridian.router.stats.SlowLog;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Answers for this node's part of {@link DatabaseInspector}, whichever node asks. Safe for any thread. */
public final class NodeInspector {
    /**
     * Limit (diagnostics): Console: one node's part of a [slow log or client list](../guides/console.md) |
     * {DiagnosticsEndpoints.LIST_MAX} entries, and {LIST_BYTES_MAX} | The rest is left out; {@code total} counts it
     */
    private static final int LIST_BYTES_MAX = 512 << 10;

    private static final InspectReply DONE = InspectReply.getDefaultInstance();
    private static final InspectReply NO_TAP =
            InspectReply.newBuilder().setNoTap(true).build();

    private final NodeContext context;
    private final Environment environment;
    private final SlowLog slowLog;
    private final IntFunction<NodeClients> clientsOf;
    private final TapLeases taps;

    /** @param clientsOf a database's clients on this node */
    public NodeInspector(NodeContext context, SlowLog slowLog, Monitors monitors, IntFunction<NodeClients> clientsOf) {
        this.context = context;
        this.environment = context.environment();
        this.slowLog = slowLog;
        this.clientsOf = clientsOf;
        this.taps = new TapLeases(monitors, environment);
    }

    /** Does not block. Requests about a tap take effect before this returns, so they keep their order. */
    public CompletableFuture<InspectReply> answer(InspectRequest request) {
        int database = request.getDatabase();
        return switch (request.getKindCase()) {
            case SLOW_LOG -> inBackground(() -> slowCommands(database, request.getSlowLog()));
            case RESET_SLOW_LOG -> {
                slowLog.forgetCommands(database);
                yield CompletableFuture.completedFuture(DONE);
            }
            case CLIENTS -> inBackground(() -> clients(database, request.getClients()));
            case KILL -> kill(clientsOf.apply(database), request.getKill());
            case MONITOR -> CompletableFuture.completedFuture(monitor(database, request.getMonitor()));
            case SAMPLE -> CompletableFuture.completedFuture(sample(database, request.getSample()));
            case CLOSE ->
                taps.close(database, request.getClose()).orElse(null) instanceof KeyTap sample
                        ? inBackground(() -> sample.result(environment.clock().nanos()))
                        : CompletableFuture.completedFuture(NO_TAP);
            case KIND_NOT_SET -> throw new CorruptBytesException("unknown kind of diagnostics request");
        };
    }

    private CompletableFuture<InspectReply> inBackground(Supplier<InspectReply> work) {
        return CompletableFuture.supplyAsync(work, environment::runInBackground);
    }

    private InspectReply slowCommands(int database, InspectRequest.SlowLog request) {
        List<SlowCommand> all = slowLog.commands(database);
        InspectReply.Builder reply = InspectReply.newBuilder()
                .setTotal(all.size())
                .setThresholdMicros(slowLog.thresholdMicros(request.getManaged()));
        int bytes = 0;
        for (int i = 0; i < Math.min(all.size(), request.getLimit()) && bytes < LIST_BYTES_MAX; i++) {
            SlowCommand slow = all.get(i);
            ObservedCommand command = CommandTap.withArgs(slow.args())
                    .setId(slow.id())
                    .setEpochMicros(TimeUnit.SECONDS.toMicros(slow.epochSeconds()))
                    .setDurationMicros(slow.micros())
                    .setAddress(slow.address())
                    .setClientName(slow.clientName())
                    .build();
            reply.addCommands(command);
            bytes += command.getSerializedSize();
        }
        return reply.build();
    }

    /** The oldest matching clients. */
    private InspectReply clients(int database, InspectRequest.Clients request) {
        String search = Casing.lower(request.getSearch());
        boolean matchesAll = Casing.lower(context.self()).contains(search);
        List<Session.Client> matches = clientsOf.apply(database).all().stream()
                .map(Session::client)
                .filter(client ->
                        matchesAll || ClientLine.parse(client.describe()).matches(search))
                .sorted(Comparator.comparingLong(Session.Client::id))
                .toList();
        InspectReply.Builder reply = InspectReply.newBuilder().setTotal(matches.size());
        int bytes = 0;
        for (int i = 0; i < Math.min(matches.size(), request.getLimit()) && bytes < LIST_BYTES_MAX; i++) {
            String line = matches.get(i).describe();
            reply.addClients(line);
            bytes += line.length();
        }
        return reply.build();
    }

    private static CompletableFuture<InspectReply> kill(NodeClients clients, long id) {
        return clients.kill(id)
                ? clients.whenKilledAreDrained()
                        .thenApply(_ -> InspectReply.newBuilder().setTotal(1).build())
                : CompletableFuture.completedFuture(DONE);
    }

    private InspectReply monitor(int database, InspectRequest.Lease lease) {
        return taps.renew(
                                        database,
                                        lease,
                                        () -> new CommandTap(environment.clock().nanos(), context.host()::epochMicros))
                                .orElse(null)
                        instanceof CommandTap tap
                ? tap.take()
                : NO_TAP;
    }

    private InspectReply sample(int database, InspectRequest.Lease lease) {
        return taps.renew(database, lease, () -> new KeyTap(environment.clock().nanos()))
                        .isPresent()
                ? DONE
                : NO_TAP;
    }

    /** Closes the taps whose lease has ended. Call about once a second. */
    public void tick() {
        taps.closeExpired();
    }

    /** The number of monitors and samples that are open on this node, for any node. */
    public int openTaps() {
        return taps.count();
    }
}
