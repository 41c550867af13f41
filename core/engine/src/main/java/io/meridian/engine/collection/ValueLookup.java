// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.collection;

import io.meridian.engine.Bytes;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.Optional;

/** Finds the value that a query reads: a key's value, or a view of it. */
@FunctionalInterface
public interface ValueLookup<V> {
    /** The value, or empty if the key does not exist; throws WRONGTYPE for another type. */
    Optional<V> in(KeyspaceView keys, Bytes key);
}
