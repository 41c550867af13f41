// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search;

import io.meridian.engine.keyspace.KeyspaceView;

/**
 * What the engine tells an index about a query.
 *
 * @param dialect the database's default
 * @param hitsMax the largest end of a page of FT.SEARCH
 * @param rowsMax the same for FT.AGGREGATE
 */
public record QueryContext(Kind kind, int dialect, long hitsMax, long rowsMax) {
    /** The commands that an index answers. */
    public enum Kind {
        SEARCH,
        AGGREGATE,
        HYBRID,
        INFO,
        TAGVALS,
        CURSOR_READ,
        CURSOR_DEL
    }

    static QueryContext of(Kind kind, KeyspaceView keys) {
        return new QueryContext(
                kind,
                (int) Setting.DEFAULT_DIALECT.numberIn(keys),
                Setting.MAXSEARCHRESULTS.numberIn(keys),
                Setting.MAXAGGREGATERESULTS.numberIn(keys));
    }
}
