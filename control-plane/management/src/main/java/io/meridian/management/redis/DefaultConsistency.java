// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.json.Closed;
import io.meridian.management.json.Doc;
import org.jspecify.annotations.Nullable;

/** The levels of reads that name none: eventual, session, bounded=MILLIS or linearizable. */
@Closed
record DefaultConsistency(
        @Doc("For Redis clients.") @Nullable String resp,

        @Doc("For REST requests without a session token.") @Nullable
        String rest) {}
