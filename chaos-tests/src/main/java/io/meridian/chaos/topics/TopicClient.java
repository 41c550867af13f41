// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

/** A client that repeats one step. An exception that no fault explains ends it, and fails the run. Not thread-safe. */
interface TopicClient extends AutoCloseable {
    void step();

    /** Requires that all faults have been healed. */
    @Override
    default void close() {}
}
