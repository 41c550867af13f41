// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.meridian.engine.Bytes;
import io.meridian.proto.CoordinatorPeerGrpc;
import io.meridian.proto.CoordinatorRequest;
import io.meridian.proto.CoordinatorResponse;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The stream of requests to one other node's services. The next request reopens it after a failure. Thread-safe. */
final class LeaderLink {
    private final String node;
    private final Channel channel;

    /** These two are guarded by the monitor. */
    private @Nullable Exchange current;

    private long lastId;

    LeaderLink(String node, Channel channel) {
        this.node = node;
        this.channel = channel;
    }

    /** Sends a request. The caller must cancel the result when it stops waiting. */
    synchronized CompletableFuture<Bytes> send(LeaderServices.Request request) {
        if (current == null || current.hasEnded) {
            current = new Exchange();
            var _ = CoordinatorPeerGrpc.newStub(channel).exchange(current);
        }
        return current.send(CoordinatorRequest.newBuilder()
                .setId(++lastId)
                .setDatabase(request.database())
                .setService(request.service())
                .setBody(ByteString.copyFrom(
                        request.body().array(),
                        request.body().offset(),
                        request.body().length()))
                .build());
    }

    synchronized void close() {
        if (current != null) {
            current.requests().cancel("the node is stopping", null);
            current = null;
        }
    }

    /** One stream. Its callbacks run on an event loop, and so take no lock. */
    private final class Exchange implements ClientResponseObserver<CoordinatorRequest, CoordinatorResponse> {
        private final Map<Long, CompletableFuture<Bytes>> waiting = new ConcurrentHashMap<>();
        private final SendBufferLimit sendBuffer = new SendBufferLimit();
        private @Nullable ClientCallStreamObserver<CoordinatorRequest> requests;
        private volatile boolean hasEnded;

        @Override
        public void beforeStart(ClientCallStreamObserver<CoordinatorRequest> stream) {
            requests = stream;
        }

        ClientCallStreamObserver<CoordinatorRequest> requests() {
            return Objects.requireNonNull(requests);
        }

        CompletableFuture<Bytes> send(CoordinatorRequest request) {
            long id = request.getId();
            CompletableFuture<Bytes> response = new CompletableFuture<>();
            waiting.put(id, response);
            var _ = response.whenComplete((_, _) -> waiting.remove(id));
            if (hasEnded || !sendBuffer.admits(requests(), request.getSerializedSize())) {
                response.completeExceptionally(Errors.NOT_COORDINATOR.exception("node " + node + " is not reachable"));
            } else {
                requests().onNext(request);
            }
            return response;
        }

        @Override
        public void onNext(CoordinatorResponse response) {
            CompletableFuture<Bytes> caller = waiting.get(response.getId());
            if (caller == null) {
                return;
            }
            if (response.getError() == Errors.NONE.code()) {
                caller.complete(Bytes.of(response.getBody().toByteArray()));
            } else {
                caller.completeExceptionally(
                        Errors.forCode((short) response.getError()).exception(response.getReason()));
            }
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            hasEnded = true;
            ApiException lost = Errors.COORDINATOR_NOT_AVAILABLE.exception("the link to node " + node + " has failed");
            waiting.values().forEach(caller -> caller.completeExceptionally(lost));
        }
    }
}
