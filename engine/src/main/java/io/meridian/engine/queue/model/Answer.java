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
public record Answer(int status, List<Header> headers, Bytes body, String error, boolean isBodyCut) {
    /** How much of the body, and of the headers, the log and a dead letter keep. */
    public static final int EXCERPT_BYTES = 2 << 10;

    public static final Answer NONE = ofError("");

    /** An answer with its whole body. */
    public Answer(int status, List<Header> headers, Bytes body, String error) {
        this(status, headers, body, error, false);
    }

    public static Answer ofError(String error) {
        return new Answer(0, List.of(), Bytes.EMPTY, error);
    }

    public Answer excerpt() {
        List<Header> kept = new ArrayList<>();
        long bytes = 0;
        for (Header header : headers) {
            int size = header.name().length() + header.value().length();
            if (bytes + size <= EXCERPT_BYTES) {
                bytes += size;
                kept.add(header);
            }
        }
        return new Answer(
                status,
                kept,
                body.slice(0, Math.min(body.length(), EXCERPT_BYTES)),
                error,
                isBodyCut || body.length() > EXCERPT_BYTES);
    }

    public Answer withoutContent() {
        return new Answer(status, List.of(), Bytes.EMPTY, error);
    }
}
