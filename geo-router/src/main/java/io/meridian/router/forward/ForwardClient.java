// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import io.grpc.Channel;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.proto.AppliedRequest;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.proto.ForwardRequest;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.ReadRequest;
import io.meridian.proto.RegionIndexRequest;
import io.meridian.router.common.Environment;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.FeedStream;
import io.meridian.router.route.Peers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The sending side of forwarding: sends requests to other nodes and delivers their answers. Safe for any thread. */
public final class ForwardClient implements Peers, AutoCloseable {
    /** The maximum size of a message between nodes: the largest command or reply, plus its envelope. */
    public static final int MESSAGE_BYTES_MAX = 80 << 20;

    private static final long SWEEP_MILLIS = 1000;

    private final Function<String, Channel> channels;
    private final long callNanosMax;
    private final Environment environment;
    private final Map<String, ForwardLink> links = new ConcurrentHashMap<>();
    private final ScheduledFuture<?> sweeping;

    /**
     * @param channels returns the channel to a node, always the same one; the caller remains responsible for
     *     closing it
     * @param callMillisMax the timeout for an answer, which must exceed the request timeout
     */
    public ForwardClient(
            Function<String, Channel> channels,
            long callMillisMax,
            ScheduledExecutorService timer,
            Environment environment) {
        this.channels = channels;
        this.environment = environment;
        this.callNanosMax = TimeUnit.MILLISECONDS.toNanos(callMillisMax);
        this.sweeping = timer.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void submit(String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder()
                .setBatch(Wire.batch(group, batch, reads)
                        .setRegion(completion.region())
                        .setSkipsLocalApply(completion.skipsLocalApply()));
        var _ = link(node).send(request, new ForwardLink.BatchCall(group, batch, completion));
    }

    @Override
    public boolean cancelUnsent(String node, String group, CommandBatch batch) {
        return link(node).cancelUnsent(new Wire.Sender(group, batch.origin()), batch.sequence());
    }

    @Override
    public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder()
                .setRead(ReadRequest.newBuilder()
                        .setGroup(read.group())
                        .setEpoch(read.epoch())
                        .setDatabase(read.database())
                        .setNumber(read.number())
                        .setArgs(Wire.args(read.args()))
                        .setNextTokenGeneration(read.tokenGeneration() + 1)
                        .setCaller(Wire.caller(read.caller()))
                        .setLinearizable(read.linearizable())
                        .setMinIndex(read.minIndex())
                        .setIncarnation(read.incarnation())
                        .setEventual(read.options().isEventual())
                        .setAwaitedIndex(read.options().index())
                        .setTimeoutMillis((int) Math.min(read.options().timeoutMillis(), Integer.MAX_VALUE)));
        var _ = link(node).send(request, new ForwardLink.ReadCall(completion));
    }

    @Override
    public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
        AppliedRequest.Builder applied = AppliedRequest.newBuilder()
                .setGroup(entry.position().group())
                .setIndex(entry.position().index())
                .setIncarnation(entry.position().incarnation())
                .setEpoch(entry.position().epoch())
                .setOnDisk(entry.isOnDisk())
                .setVisibleIn(entry.visibleIn());
        entry.recordsOf().ifPresent(applied::setRecordsOf);
        ForwardRequest.Builder request = ForwardRequest.newBuilder().setApplied(applied);
        var _ = link(node).send(request, new ForwardLink.AppliedCall(arrived, unknown));
    }

    @Override
    public void regionIndex(
            String node, String group, long epoch, Consumer<Visibility.@Nullable ReadIndex> completion) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder()
                .setRegionIndex(RegionIndexRequest.newBuilder().setGroup(group).setEpoch(epoch));
        var _ = link(node).send(request, new ForwardLink.IndexCall(completion));
    }

    @Override
    public Runnable awaitWakeup(String node, WakeupRequest wakeup, BlockedClients.Completion completion) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder()
                .setWakeup(io.meridian.proto.WakeupRequest.newBuilder()
                        .setGroup(wakeup.group())
                        .setDatabase(wakeup.database())
                        .setNumber(wakeup.number())
                        .setArgs(Wire.args(wakeup.args()))
                        .setWaitedMillis(wakeup.waitedMillis())
                        .setFirst(wakeup.isFirst()));
        ForwardLink link = link(node);
        long id = link.send(request, new ForwardLink.WakeupCall(completion));
        return () -> link.endWakeup(id);
    }

    @Override
    public FeedStream<FeedRequest> openFeed(String node, FeedStream<FeedUpdate> feed) {
        return new FeedCall(channels.apply(node), feed);
    }

    @Override
    public CompletableFuture<Reply> call(String node, NodeRequest request) {
        ForwardLink.NodeCall call =
                new ForwardLink.NodeCall(request.getProcess().getKnown() != 0);
        var _ = link(node).send(ForwardRequest.newBuilder().setNode(request), call);
        return call.reply;
    }

    @Override
    public void becameLeader(String node) {
        ForwardLink link = links.get(node);
        if (link != null) {
            link.resetBackoff();
        }
    }

    /** The total size of the unanswered requests to a node. */
    long inFlightBytes(String node) {
        return link(node).inFlightBytes();
    }

    private ForwardLink link(String node) {
        return links.computeIfAbsent(
                node, name -> new ForwardLink(name, channels.apply(name), environment.clock()::nanos));
    }

    private void sweep() {
        for (ForwardLink link : links.values()) {
            link.failOlderThan(callNanosMax);
            link.endUnacknowledged();
        }
    }

    /** Fails all requests in flight. The channels stay open. */
    @Override
    public void close() {
        sweeping.cancel(false);
        for (ForwardLink link : links.values()) {
            link.close();
        }
    }
}
