// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;

/**
 * A query that runs only on a state in which its client's token has not been rotated. The client's own node may have
 * missed the rotation.
 */
public record TokenCheck(int database, long generation, Query query) implements Query {
    /** Wraps a query, unless the generation is {@link Provenance#NONE}. */
    public static Query around(Query query, int database, long generation) {
        return generation == Provenance.NONE ? query : new TokenCheck(database, generation, query);
    }

    @Override
    public Reply on(KeyspaceView keys) {
        return keys.databases().isRotatedSince(database, generation) ? Errors.TOKEN_ROTATED : query.on(keys);
    }

    @Override
    public boolean isShort() {
        return query.isShort();
    }
}
