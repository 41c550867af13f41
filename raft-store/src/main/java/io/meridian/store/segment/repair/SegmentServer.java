// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.grpc.Status;
import io.meridian.proto.SegmentChunk;
import io.meridian.proto.SegmentRequest;
import io.meridian.proto.SegmentStatus;
import io.meridian.proto.SegmentStatusRequest;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.timer.IdlePools;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Answers other nodes' requests for segments, and for what the local replicas lack. Thread-safe. */
public final class SegmentServer {
    /**
     * Limit (segments): Peers' requests for segments, per node | {THREADS} running and {WAITING_REQUESTS_MAX} waiting |
     * The peer asks another node
     */
    private static final int THREADS = 4;

    private static final int WAITING_REQUESTS_MAX = 256;

    private final LocalCopies local;
    private final Function<String, Optional<ReplicaRepair>> repairOfGroup;
    private final ExecutorService senders = IdlePools.of("meridian-segment-send", THREADS, WAITING_REQUESTS_MAX);

    private interface Answer<T> {
        T compute() throws IOException;
    }

    public SegmentServer(NodeSegments segments, Function<String, Optional<ReplicaRepair>> repairOfGroup) {
        this.local = new LocalCopies(segments);
        this.repairOfGroup = repairOfGroup;
    }

    /** Answers on another thread. The future fails with a gRPC status. */
    public CompletableFuture<SegmentChunk> answer(SegmentRequest request) {
        return onSender(() -> local.read(request));
    }

    /** Answers on another thread. The future fails with a gRPC status. */
    public CompletableFuture<SegmentStatus> answer(SegmentStatusRequest request) {
        ReplicaRepair repair = repairOfGroup.apply(request.getGroup()).orElse(null);
        return onSender(() -> repair == null ? SegmentStatus.getDefaultInstance() : repair.answer(request));
    }

    private <T> CompletableFuture<T> onSender(Answer<T> answer) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            senders.execute(() -> {
                try {
                    result.complete(answer.compute());
                } catch (IOException | RuntimeException failed) {
                    result.completeExceptionally(
                            Status.INTERNAL.withDescription(failed.toString()).asException());
                }
            });
        } catch (RejectedExecutionException _) {
            result.completeExceptionally(Status.RESOURCE_EXHAUSTED
                    .withDescription("too many requests for segments")
                    .asException());
        }
        return result;
    }

    /** Queued requests are still answered, because their senders wait. */
    void close() {
        senders.shutdown();
    }
}
