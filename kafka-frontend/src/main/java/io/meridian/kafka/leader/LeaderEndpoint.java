// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meridian.engine.Bytes;
import io.meridian.proto.CoordinatorPeerGrpc;
import io.meridian.proto.CoordinatorRequest;
import io.meridian.proto.CoordinatorResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The gRPC service through which other nodes call this node's {@link LeaderServices}. */
public final class LeaderEndpoint extends CoordinatorPeerGrpc.CoordinatorPeerImplBase {
    /** Null while the node starts: the peer port opens before there is a router. */
    private volatile @Nullable LeaderServices services;

    public void serve(LeaderServices started) {
        services = started;
    }

    @Override
    public StreamObserver<CoordinatorRequest> exchange(StreamObserver<CoordinatorResponse> responses) {
        ServerCallStreamObserver<CoordinatorResponse> stream =
                (ServerCallStreamObserver<CoordinatorResponse>) responses;
        Exchange exchange = new Exchange(stream);
        stream.setOnCancelHandler(exchange::end);
        return exchange;
    }

    private final class Exchange implements StreamObserver<CoordinatorRequest> {
        private final ServerCallStreamObserver<CoordinatorResponse> responses;

        /** These two are guarded by the monitor. */
        private final SendBufferLimit sendBuffer = new SendBufferLimit();

        private boolean hasEnded;

        Exchange(ServerCallStreamObserver<CoordinatorResponse> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(CoordinatorRequest request) {
            LeaderServices started = services;
            CompletableFuture<Bytes> result = started == null
                    ? CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception("the leader is starting"))
                    : started.serve(
                            request.getService(),
                            request.getDatabase(),
                            Bytes.of(request.getBody().toByteArray()));
            CoordinatorResponse.Builder response =
                    CoordinatorResponse.newBuilder().setId(request.getId());
            var _ = result.whenComplete((body, failure) -> {
                if (failure == null) {
                    response.setBody(ByteString.copyFrom(body.array(), body.offset(), body.length()));
                } else {
                    ApiException error = LeaderServices.apiExceptionOf(failure);
                    response.setError(Errors.forException(error).code())
                            .setReason(Objects.requireNonNullElse(error.getMessage(), ""));
                }
                send(response.build());
            });
        }

        private synchronized void send(CoordinatorResponse response) {
            if (hasEnded) {
                return;
            }
            if (sendBuffer.admits(responses, response.getSerializedSize())) {
                responses.onNext(response);
            } else {
                hasEnded = true;
                responses.onError(Status.RESOURCE_EXHAUSTED
                        .withDescription("too many unread responses")
                        .asException());
            }
        }

        synchronized void end() {
            hasEnded = true;
        }

        @Override
        public void onError(Throwable failure) {
            end();
        }

        @Override
        public synchronized void onCompleted() {
            if (!hasEnded) {
                hasEnded = true;
                responses.onCompleted();
            }
        }
    }
}
