// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

import io.meridian.engine.Reply;

/** The rest of a query, which runs after the group's lock is released; see {@code KeyspaceView.defer}. */
public interface DeferredRead {
    /** A rest that reads only frozen values. Any other rest is a request to an index. */
    @FunctionalInterface
    interface Frozen extends DeferredRead {
        /** Throws CommandException to refuse the query. */
        Reply finish();
    }
}
