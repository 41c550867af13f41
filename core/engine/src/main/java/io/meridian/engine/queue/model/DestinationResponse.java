// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * What a destination responded.
 *
 * @param status 0 if there was no response
 * @param error why there was none, or why it counts as a failure regardless of its status
 * @param isBodyCut whether the body is only the start of the response's
 */
public record DestinationResponse(int status, List<Header> headers, Bytes body, String error, boolean isBodyCut) {
    /**
     * Limit (messages): Destination's response: body | {EXCERPT_BYTES} are kept; for callbacks and workflows,
     * {@code queue.message-bytes} | The rest is read and discarded at {DiscardRate.BYTES_PER_SECOND} a second per
     * database and node, with {Connection.PART_BYTES} added per chunk, until the attempt's timeout. A workflow's
     * {@code call} fails
     *
     * <p>How much of the body, and of the headers, the log and a dead letter keep.
     */
    public static final int EXCERPT_BYTES = 2 << 10;

    public static final DestinationResponse NONE = ofError("");

    /** A response with its whole body. */
    public DestinationResponse(int status, List<Header> headers, Bytes body, String error) {
        this(status, headers, body, error, false);
    }

    public static DestinationResponse ofError(String error) {
        return new DestinationResponse(0, List.of(), Bytes.EMPTY, error);
    }

    public DestinationResponse excerpt() {
        return excerpt(EXCERPT_BYTES);
    }

    /** An excerpt of the headers, with up to this much of the body. */
    public DestinationResponse excerpt(int bodyBytesMax) {
        List<Header> kept = new ArrayList<>();
        long bytes = 0;
        for (Header header : headers) {
            int size = header.name().length() + header.value().length();
            if (bytes + size <= EXCERPT_BYTES) {
                bytes += size;
                kept.add(header);
            }
        }
        return new DestinationResponse(
                status,
                kept,
                body.slice(0, Math.min(body.length(), bodyBytesMax)),
                error,
                isBodyCut || body.length() > bodyBytesMax);
    }

    public DestinationResponse withoutContent() {
        return new DestinationResponse(status, List.of(), Bytes.EMPTY, error);
    }
}
