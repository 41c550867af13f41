// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;

/**
 * The answers of one stream on their way back: written as the network takes them, and a request is taken only while
 * none waits.
 *
 * <p>Safe for any thread.
 */
final class AnswerQueue<T extends MessageLite> {
    /**
     * How many bytes of answers may wait before reads are refused: a few of the largest replies are never kept for one
     * far node.
     */
    static final long BYTES_MAX = 72L << 20;

    private final ServerCallStreamObserver<T> stream;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private long bytes;
    // Whether the next request is yet to be asked for.
    private boolean owesRequest;
    private boolean over;

    /** Takes over the stream's readiness; the first request comes after {@link #takeRequest}. */
    AnswerQueue(ServerCallStreamObserver<T> stream) {
        this.stream = stream;
        stream.disableAutoRequest();
        stream.setOnReadyHandler(this::drain);
        // With this handler, an answer that comes as the call is cancelled is dropped; without it, that would throw at
        // whoever answers.
        stream.setOnCancelHandler(this::end);
    }

    /** How many bytes of answers to reads may be added now. */
    synchronized long room() {
        return BYTES_MAX - bytes;
    }

    synchronized long waitingBytes() {
        return bytes;
    }

    /** Adds an answer that must not be lost; once the stream has ended it is dropped. */
    synchronized void add(T reply) {
        if (!over) {
            waiting.add(reply);
            bytes += reply.getSerializedSize();
            drain();
        }
    }

    /** Lets the next request come, as soon as no answer waits. */
    synchronized void takeRequest() {
        owesRequest = true;
        drain();
    }

    private synchronized void drain() {
        while (!over && stream.isReady()) {
            T next = waiting.poll();
            if (next == null) {
                break;
            }
            bytes -= next.getSerializedSize();
            stream.onNext(next);
        }
        if (owesRequest && !over && waiting.isEmpty() && stream.isReady()) {
            owesRequest = false;
            stream.request(1);
        }
    }

    /** Keeps nothing any more, because the stream has ended. */
    synchronized void end() {
        over = true;
        waiting.clear();
        bytes = 0;
    }

    /** Ends the stream, because the other end sends no more: answers that are not written yet are of no use to it. */
    synchronized void complete() {
        if (!over) {
            end();
            stream.onCompleted();
        }
    }
}
