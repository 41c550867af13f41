// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Args;
import io.meridian.metadata.Consistency;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's read.
 *
 * @param database the numbered database
 * @param line may be a view of a buffer that is reused after the call
 * @param level null for the default of the credential and its database
 * @param hasSyncToken whether a REST request has the sync token header, which raises the default level
 * @param position what the session has seen
 * @param maxAgeMillis the staleness that the client accepts while no origin confirms the reply
 * @param hosts the client's TLS server name and Host headers
 */
public record ReadRequest(
        Credential credential,
        int database,
        Args line,
        @Nullable Consistency level,
        boolean hasSyncToken,
        Position position,
        long maxAgeMillis,
        InetAddress client,
        List<String> hosts) {
    public static final long DEFAULT_MAX_AGE_MILLIS = EdgeSettings.DEFAULT_MAX_AGE.toMillis();

    /** This read at the {@code session} level, for a session at the given position. */
    public ReadRequest atLeastAt(Position minimum) {
        return new ReadRequest(
                credential, database, line, Consistency.SESSION, hasSyncToken, minimum, maxAgeMillis, client, hosts);
    }

    ReadRequest retained() {
        return new ReadRequest(
                credential, database, line.retained(), level, hasSyncToken, position, maxAgeMillis, client, hosts);
    }
}
