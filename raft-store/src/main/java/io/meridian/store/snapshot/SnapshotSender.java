// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.meridian.store.peer.FileFetcher.ChunkLostException;
import io.meridian.store.peer.FileFetcher.Range;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The leader that offers a snapshot, whose files are read with JRaft's GetFile RPC. */
record SnapshotSender(RaftClientService peers, Endpoint endpoint, long readerId) {
    private static final int ANSWER_MILLIS_MAX = 30_000;

    record Answer(Status status, ByteString data) {
        /** Throws {@link ChunkLostException} if the request has failed, unless the snapshot is no longer offered. */
        void requireOk(Range chunk) throws IOException {
            if (!status.isOk()) {
                String failure = chunk.file() + " at byte " + chunk.offset() + ": " + status;
                throw status.getRaftError() == RaftError.ENOENT
                        ? new IOException(failure)
                        : new ChunkLostException(failure);
            }
        }
    }

    /** @param uri the snapshot's location as given by the leader: its node, and the id of an open reader there */
    static SnapshotSender at(String uri, RaftClientService peers) {
        String address = uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length());
        int port = address.indexOf(':');
        int reader = address.indexOf('/');
        return new SnapshotSender(
                peers,
                new Endpoint(address.substring(0, port), Integer.parseInt(address.substring(port + 1, reader))),
                Long.parseLong(address.substring(reader + 1)));
    }

    String node() {
        return endpoint.getIp();
    }

    CompletableFuture<Answer> request(Range chunk) {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(chunk.file())
                .setOffset(chunk.offset())
                .setCount(chunk.length())
                .setReadPartly(true)
                .build();
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        var _ = peers.getFile(endpoint, request, ANSWER_MILLIS_MAX, new RpcResponseClosureAdapter<GetFileResponse>() {
            @Override
            public void run(Status status) {
                answer.complete(new Answer(status, status.isOk() ? getResponse().getData() : ByteString.EMPTY));
            }
        });
        return answer;
    }
}
