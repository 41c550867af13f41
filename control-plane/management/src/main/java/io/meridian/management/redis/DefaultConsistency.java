// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.json.Closed;
import io.meridian.management.json.Doc;
import org.jspecify.annotations.Nullable;

/** The levels of reads that name none: eventual, session, region, bounded=MILLIS or linearizable. */
@Closed
record DefaultConsistency(
        @Doc("For Redis clients: eventual, session, region, bounded=MS or linearizable.") @Nullable
        String resp,

        @Doc("The same for REST requests. A session token raises eventual to session.") @Nullable
        String rest) {}
