// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

/** The node-wide budget from which a fetch takes the memory for its records. The caller of the fetch returns it. */
@FunctionalInterface
public interface FetchMemory {
    /** Adds to the fetch's reservation, and returns the bytes that were granted: from 0 to those that were wanted. */
    int reserve(int wantedBytes);
}
