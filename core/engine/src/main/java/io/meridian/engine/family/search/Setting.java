// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import java.util.List;

/** The options of FT.CONFIG, which each database has for itself. Their names are a stored format. */
enum Setting {
    DEFAULT_DIALECT("1", 1, 4),
    MAXAGGREGATERESULTS("-1", -1, Long.MAX_VALUE),
    MAXSEARCHRESULTS("1000000", -1, Long.MAX_VALUE),
    // The rest is only stored: a query is complete or fails, at the node's own timeout.
    MAXEXPANSIONS("200", 1, Long.MAX_VALUE),
    MAXPREFIXEXPANSIONS("200", 1, Long.MAX_VALUE),
    MINPREFIX("1", 1, Long.MAX_VALUE),
    ON_TIMEOUT("fail", 0, 0),
    TIMEOUT("0", 0, Long.MAX_VALUE);

    private final String initial;
    private final long min;
    private final long max;

    Setting(String initial, long min, long max) {
        this.initial = initial;
        this.min = min;
        this.max = max;
    }

    Key key() {
        return Key.of(name());
    }

    String valueIn(KeyspaceView keys) {
        return new Tables(keys.hiddenKeys()).find(IndexCatalog.SETTINGS, key()).orElse(initial);
    }

    /** The value of a numeric option, where -1 means unlimited. */
    long numberIn(KeyspaceView keys) {
        long number = Long.parseLong(valueIn(keys));
        return number < 0 ? Long.MAX_VALUE : number;
    }

    /** The value to store; throws if it is invalid. */
    String parse(Bytes value) {
        SearchArgs in = new SearchArgs(List.of(value), name());
        if (this != ON_TIMEOUT) {
            return Long.toString(in.nextWithin(min, max));
        }
        if (!value.isWord("RETURN") && !value.isWord("FAIL")) {
            throw in.bad("Expected RETURN or FAIL");
        }
        return Casing.lower(value.toString());
    }
}
