// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.client;

import io.meridian.chaos.client.Answer;

/** Sends Redis commands to one node. */
public interface CommandClient extends AutoCloseable {
    /** Sends a command whose words are ASCII. */
    Answer call(String... words);

    @Override
    default void close() {}
}
