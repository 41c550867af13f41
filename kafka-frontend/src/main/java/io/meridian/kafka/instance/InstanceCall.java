// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.codec.Codec;

/**
 * A request to the leader about a database's consumer instances. Each may be repeated; see {@link InstanceCalls}.
 *
 * @param <R> the result, of a type that {@link Codec} supports
 */
public interface InstanceCall<R> {
    /** Runs on the leader, and may block. */
    R run(DatabaseInstances instances);
}
