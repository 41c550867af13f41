// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.proto.ValueAnswer;
import io.meridian.proto.ValueRequest;
import io.meridian.rpc.Broadcast;
import io.meridian.store.common.StoreContext;
import io.meridian.store.propose.Batcher;
import io.meridian.store.spill.ReplicaColdValues;
import io.meridian.store.spill.UnreadableWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches single values from a group's other replicas in place of damaged cold values, and logs those that none has.
 */
public record ValueRepair(StoreContext context, RaftMember raft, Batcher batcher, SnapshotSchedule snapshots)
        implements ReplicaColdValues.Peers, UnreadableWrites.Log {
    private static final Logger LOG = LoggerFactory.getLogger(ValueRepair.class);

    /** Well above the largest cold value. */
    private static final int MESSAGE_BYTES_MAX = 4 << 20;

    @Override
    public List<String> nodes() {
        return raft.configuration().desired().peersOf(context.node());
    }

    @Override
    public Optional<Bytes> fetch(String node, ValueVersion value) {
        return ask(node, value)
                .map(ValueAnswer::getEncoded)
                .filter(encoded -> !encoded.isEmpty())
                .map(encoded -> Bytes.of(encoded.toByteArray()));
    }

    @Override
    public boolean isMissingOnAllPeers(ValueVersion value) {
        // A replica without a state would get the value from a log that is still complete.
        boolean isCompacted = isCompacted();
        List<String> peers = nodes();
        return !peers.isEmpty()
                && peers.stream()
                        .allMatch(node -> ask(node, value)
                                .filter(answer -> answer.getIsDamaged() || (answer.getHasNoState() && isCompacted))
                                .isPresent());
    }

    @Override
    public boolean isOnlyCopy() {
        RaftConfiguration members = raft.configuration();
        return nodes().isEmpty()
                && members.otherVoters().isEmpty()
                && members.learners().isEmpty();
    }

    @Override
    public boolean isOnlyMember() {
        return raft.isOnlyMember();
    }

    @Override
    public boolean isCompacted() {
        return raft.storage().firstIndex() > 1;
    }

    @Override
    public boolean amendIfUnsent(long index, Section section) throws IOException {
        synchronized (raft.configuration()) {
            // In this order, because a change that adds a member may end in between.
            if (raft.configuration().mayHaveSent(index) || !isOnlyMember()) {
                return false;
            }
            amend(index, section);
            return true;
        }
    }

    private void amend(long index, Section section) throws IOException {
        LogEntry entry = raft.entryAt(index).orElseThrow(() -> new IOException("the log lacks it"));
        ByteBuffer data = entry.getData();
        Bytes amended = EntryWriter.amended(
                Bytes.of(data.array(), data.arrayOffset() + data.position(), data.remaining()), section);
        raft.storage().amend(entry, ByteBuffer.wrap(amended.array()));
    }

    @Override
    public boolean isLeading() {
        return batcher.isLeading();
    }

    @Override
    public boolean hasProposed(long index) {
        long term = batcher.term();
        return term > 0 && raft.termAt(index) == term;
    }

    @Override
    public void propose(Section section) {
        batcher.add(section, null);
    }

    private Optional<ValueAnswer> ask(String node, ValueVersion value) {
        ManagedChannel channel = context.transport().isConnected(node)
                ? context.channels().open(node, MESSAGE_BYTES_MAX).orElse(null)
                : null;
        if (channel == null) {
            return Optional.empty();
        }
        ValueRequest request = ValueRequest.newBuilder()
                .setHello(context.transport().self().helloTo(node))
                .setGroup(raft.configuration().desired().group())
                .setDatabase(value.database())
                .setNumber(value.number())
                .setKey(ByteString.copyFrom(value.key().toArray()))
                .setVersion(value.version())
                .build();
        try {
            return Optional.of(Broadcast.<ValueAnswer>unary(reply -> StorePeerGrpc.newStub(channel)
                            .withDeadlineAfter(1, TimeUnit.SECONDS)
                            .readValue(request, reply))
                    .join());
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
                .thenApply(offer -> ValueAnswer.newBuilder()
                        .setIsDamaged(offer.isDamaged())
                        .setHasNoState(offer.hasNoState())
                        .setEncoded(ByteString.copyFrom(
                                offer.value().orElse(Bytes.EMPTY).toArray()))
                        .build());
    }

    @Override
    public void renewSnapshot() {
        snapshots.replaceDamaged();
    }
}
