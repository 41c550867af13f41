// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.ReplyCounter;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client of Redis or Valkey that has each write synced on the primary and on one replica.
 *
 * <p>It sends {@code WAITAOF 1 1} in one pipeline with every request other than a GET.
 */
public final class SyncedWrites implements ClosedLoop.Operations {
    private static final byte[] GET = "*2\r\n$3\r\nGET\r\n".getBytes(StandardCharsets.ISO_8859_1);
    private static final byte[] WAITAOF = ReplyCounter.encode("WAITAOF", "1", "1", "0");

    /** No server has this many replicas, so it asks all for an acknowledgement. */
    private static final byte[] ASK_REPLICAS = ReplyCounter.encode("WAIT", "100", "1");

    /** The start of the reply to WAITAOF; the number of replicas follows. */
    private static final String SYNCED = "*2\r\n:1\r\n:";

    private final ClosedLoop.Operations client;
    private final Target primary;
    private boolean isWrite;

    public SyncedWrites(ClosedLoop.Operations client, Target primary) {
        this.primary = primary;
        this.client = client;
    }

    @Override
    public byte[] first() {
        return synced(client.first());
    }

    @Override
    public int commands() {
        return client.commands() + (isWrite ? 1 : 0);
    }

    @Override
    public byte @Nullable [] after(String reply) throws IOException {
        int end = isWrite ? reply.lastIndexOf('*') : reply.length();
        if (isWrite && (!reply.startsWith(SYNCED, end) || reply.endsWith(":0\r\n"))) {
            throw new IOException("a write was not synced twice: " + reply);
        }
        byte[] next = client.after(reply.substring(0, end));
        return next == null ? null : synced(next);
    }

    /**
     * A replica answers the primary's request for an acknowledgement before it syncs, and reports the sync with its
     * next answer. Once all clients wait, that takes up to a second, which would measure a timer instead of the server.
     */
    @Override
    public void idle() throws IOException {
        try (SocketChannel channel = SocketChannel.open(primary.address())) {
            channel.write(ByteBuffer.wrap(ASK_REPLICAS));
        }
    }

    private byte[] synced(byte[] request) {
        isWrite = Arrays.mismatch(request, GET) < GET.length;
        if (!isWrite) {
            return request;
        }
        byte[] both = Arrays.copyOf(request, request.length + WAITAOF.length);
        System.arraycopy(WAITAOF, 0, both, request.length, WAITAOF.length);
        return both;
    }

    @Override
    public Optional<String> remark() {
        return client.remark();
    }
}
