// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.proto.ValueAnswer;
import io.meridian.proto.ValueRequest;
import io.meridian.rpc.Broadcast;
import io.meridian.store.common.Membership;
import io.meridian.store.common.StoreContext;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.spill.ReplicaColdValues;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches single values from a group's other replicas, in place of damaged cold values. */
public record ValueRepair(
        StoreContext context, Supplier<Membership> members, ReplicaSleep sleep, SnapshotSchedule snapshots)
        implements ReplicaColdValues.Peers {
    private static final Logger LOG = LoggerFactory.getLogger(ValueRepair.class);

    /** Well above the largest cold value. */
    private static final int MESSAGE_BYTES_MAX = 4 << 20;

    @Override
    public List<String> nodes() {
        return members.get().peersOf(context.node());
    }

    @Override
    public Optional<Bytes> fetch(String node, ValueVersion value) {
        ManagedChannel channel = context.transport().isConnected(node)
                ? context.channels().open(node, MESSAGE_BYTES_MAX).orElse(null)
                : null;
        if (channel == null) {
            return Optional.empty();
        }
        ValueRequest request = ValueRequest.newBuilder()
                .setHello(context.transport().self().helloTo(node))
                .setGroup(members.get().group())
                .setDatabase(value.database())
                .setNumber(value.number())
                .setKey(ByteString.copyFrom(value.key().toArray()))
                .setVersion(value.version())
                .build();
        try {
            ByteString encoded = Broadcast.<ValueAnswer>unary(reply -> StorePeerGrpc.newStub(channel)
                            .withDeadlineAfter(1, TimeUnit.SECONDS)
                            .readValue(request, reply))
                    .join()
                    .getEncoded();
            return encoded.isEmpty() ? Optional.empty() : Optional.of(Bytes.of(encoded.toByteArray()));
        } catch (CompletionException failed) {
            LOG.debug("group {}: node {} sends no value: {}", request.getGroup(), node, failed.getMessage());
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }

    /** Answers a peer's request. */
    public static CompletableFuture<ValueAnswer> serve(ValueRequest request, ReplicaColdValues own) {
        return own.serve(new ValueVersion(
                        request.getDatabase(),
                        request.getNumber(),
                        Bytes.of(request.getKey().toByteArray()),
                        request.getVersion()))
                .thenApply(value -> ValueAnswer.newBuilder()
                        .setEncoded(
                                ByteString.copyFrom(value.orElse(Bytes.EMPTY).toArray()))
                        .build());
    }

    @Override
    public void renewSnapshot() {
        sleep.unsavedBytes().incrementAndGet();
        snapshots.saveSleepersSoon();
    }
}
