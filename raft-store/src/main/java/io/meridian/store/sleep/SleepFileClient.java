// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.topic.model.TopicSummary;
import io.meridian.proto.SleepFileChunk;
import io.meridian.proto.SleepFileRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.rpc.Broadcast;
import io.meridian.store.common.Membership;
import io.meridian.store.common.StoreContext;
import io.meridian.store.peer.FileFetcher;
import io.meridian.store.peer.FileFetcher.Range;
import java.io.IOException;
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

    /** Whether two stubs are equal but for what a request leaves out. */
    static boolean standForSameKeys(SleepingKeys one, SleepingKeys other) {
        return TopicSummary.withoutSegments(one).equals(TopicSummary.withoutSegments(other));
    }

    @Override
    public List<String> nodes() {
        return members.get().peersOf(context.node());
    }

    @Override
    public boolean fetch(String peer, SleepingKeys stub, Consumer<Bytes> out) {
        String group = members.get().group();
        ManagedChannel channel =
                context.channels().open(peer, 2 * CHUNK_BYTES.standard()).orElse(null);
        if (channel == null) {
            return false;
        }
        ByteWriter encoded = new ByteWriter(64);
        // The peer identifies the file by the digest, and each request repeats the stub.
        TopicSummary.withoutSegments(stub).writeTo(encoded);
        SleepFileRequest.Builder request = SleepFileRequest.newBuilder()
                .setHello(context.transport().self().helloTo(peer))
                .setGroup(group)
                .setStub(ByteString.copyFrom(encoded.toArray()));
        FileFetcher<SleepFileChunk> fetcher = FileFetcher.sequential(
                context.clock(),
                CHUNK_BYTES.get(),
                () -> false,
                chunk -> Broadcast.unary(reply -> StorePeerGrpc.newStub(channel)
                        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                        .readSleepFile(request.setOffset(chunk.offset()).build(), reply)));
        try {
            fetcher.fetch(List.of(Range.untilEnd(stub.fileName())), (chunk, answer) -> {
                if (!answer.getIsFound()) {
                    throw new IOException("it has no intact copy");
                }
                out.accept(Bytes.of(answer.getData().toByteArray()));
                return answer.getData().size() == chunk.length();
            });
            return true;
        } catch (IOException failed) {
            LOG.info("group {}: node {} does not send {}: {}", group, peer, stub.fileName(), failed.getMessage());
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
