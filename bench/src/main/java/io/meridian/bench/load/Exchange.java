// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.nio.ByteBuffer;

/** The requests of an {@link OpenLoop}, and the check of their replies. Neither method may allocate. */
public interface Exchange {
    /** The size of each encoded request. */
    int requestBytes();

    /**
     * Appends a request to the buffer.
     *
     * @param random a non-negative random number, from which to choose the key
     */
    void putRequest(ByteBuffer out, long random);

    /** Whether the bytes from {@code start} up to {@code end} are the right reply to the request with this number. */
    boolean isRightReply(ByteBuffer in, int start, int end, long random);
}
