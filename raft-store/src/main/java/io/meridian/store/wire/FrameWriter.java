// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.CallStreamObserver;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.RaftMessageKind;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The sending half of a stream: queues whole messages in order, and writes frames as flow control allows.
 *
 * <p>Thread-safe. Messages are serialized before {@link #offer} returns, because JRaft reuses their memory. The queue
 * is bounded, and a message that does not fit is rejected rather than blocking.
 */
public final class FrameWriter {
    public enum Offer {
        TAKEN,
        FULL,
        CLOSED
    }

    private record Queued(long call, RaftMessageKind kind, ByteString body) {}

    private final CallStreamObserver<RaftFrame> stream;
    private final long queuedBytesMax;
    private final TransportCounters counters;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long queuedBytes;
    private int headWritten; // bytes of the first queued message that are already written
    private boolean isHeld;
    private boolean isClosed;

    /** @param isHeld whether messages are only queued until {@link #release} */
    public FrameWriter(
            CallStreamObserver<RaftFrame> stream, long queuedBytesMax, boolean isHeld, TransportCounters counters) {
        this.stream = stream;
        this.queuedBytesMax = queuedBytesMax;
        this.isHeld = isHeld;
        this.counters = counters;
    }

    /** Writes the stream's first frame immediately, bypassing the queue. */
    public synchronized void begin(RaftFrame frame) {
        write(frame);
    }

    public synchronized void release() {
        isHeld = false;
        drain();
    }

    public Offer offer(long call, RaftMessageKind kind, Message message) {
        ByteString body = message.toByteString();
        synchronized (this) {
            if (isClosed) {
                return Offer.CLOSED;
            }
            if (!queue.isEmpty() && queuedBytes + body.size() > queuedBytesMax) {
                counters.refused.increment();
                return Offer.FULL;
            }
            queue.add(new Queued(call, kind, body));
            queuedBytes += body.size();
            counters.messagesSent.increment();
            counters.bytesSent.add(body.size());
            drain();
            return isClosed ? Offer.CLOSED : Offer.TAKEN;
        }
    }

    /** The bytes of messages that are not completely written. */
    public synchronized long queuedBytes() {
        return queuedBytes;
    }

    /** Writes as much as flow control allows. gRPC calls it again when the stream is ready for more. */
    public synchronized void drain() {
        while (!isHeld && !isClosed && stream.isReady()) {
            Queued head = queue.peek();
            if (head == null) {
                return;
            }
            int size = head.body().size();
            int end = Math.min(size, headWritten + Frames.CHUNK_BYTES.get());
            RaftFrame.Builder frame = RaftFrame.newBuilder()
                    .setCall(head.call())
                    .setKind(head.kind())
                    .setChunk(head.body().substring(headWritten, end));
            if (headWritten == 0) {
                frame.setLength(size);
            }
            if (end == size) {
                queue.poll();
                queuedBytes -= size;
                headWritten = 0;
            } else {
                headWritten = end;
            }
            write(frame.build());
        }
    }

    /** Drops the queued messages and rejects later ones. The stream's owner closes the stream itself. */
    public synchronized void close() {
        isClosed = true;
        queue.clear();
        queuedBytes = 0;
    }

    private void write(RaftFrame frame) {
        try {
            stream.onNext(frame);
        } catch (IllegalStateException | StatusRuntimeException e) {
            // The stream has closed meanwhile; gRPC reports that, with the reason, to its owner.
            close();
        }
    }
}
