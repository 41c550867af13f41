// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.proto.SleepFileChunk;
import io.meridian.proto.SleepFileRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.common.Membership;
import io.meridian.store.common.StoreContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the files of sleeping databases from other nodes, where {@link SleepRepair#serve} answers. */
public record SleepFileClient(StoreContext context, Supplier<Membership> members) implements SleepFileSource {
    private static final Logger LOG = LoggerFactory.getLogger(SleepFileClient.class);

    /** A peer may have to write the file before it sends the first chunk. */
    private static final long ANSWER_SECONDS = 20;

    @Override
    public List<String> nodes() {
        return members.get().nodes().stream()
                .filter(node -> !node.equals(context.node()))
                .toList();
    }

    @Override
    public boolean fetch(String peer, SleepingKeys stub, Consumer<Bytes> out) {
        String group = members.get().group();
        ManagedChannel channel = context.channels().open(peer, 2 * CHUNK_BYTES).orElse(null);
        if (channel == null) {
            return false;
        }
        ByteWriter encoded = new ByteWriter(64);
        // The peer identifies the file by the digest, and each request repeats the stub.
        stub.withSegments(List.of()).writeTo(encoded);
        SleepFileRequest.Builder request = SleepFileRequest.newBuilder()
                .setHello(context.transport().self().helloTo(peer))
                .setGroup(group)
                .setStub(ByteString.copyFrom(encoded.toArray()));
        try {
            while (true) {
                SleepFileChunk chunk = StorePeerGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                        .readSleepFile(request.build());
                out.accept(Bytes.of(chunk.getData().toByteArray()));
                request.setOffset(request.getOffset() + chunk.getData().size());
                if (chunk.getData().size() < CHUNK_BYTES) {
                    return chunk.getIsFound();
                }
            }
        } catch (StatusRuntimeException failed) {
            LOG.info("group {}: node {} does not send {}: {}", group, peer, stub.fileName(), failed.getStatus());
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
