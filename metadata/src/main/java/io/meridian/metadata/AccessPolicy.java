// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.DatabaseRecord;
import java.util.List;

/**
 * What a database requires of a client besides a valid token.
 *
 * @param allowedIps addresses and CIDR blocks; empty allows every address
 * @param requiresSignature whether REST requests must be signed
 */
public record AccessPolicy(List<String> allowedIps, boolean requiresSignature) {
    public static final AccessPolicy OPEN = new AccessPolicy(List.of(), false);

    public AccessPolicy {
        allowedIps = List.copyOf(allowedIps);
    }

    static AccessPolicy of(DatabaseRecord record) {
        return new AccessPolicy(record.getAllowedIpsList(), record.getRequiresSignature());
    }
}
