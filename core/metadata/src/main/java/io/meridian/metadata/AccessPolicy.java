// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.DatabaseRecord;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a database requires of a client besides a valid token.
 *
 * @param allowList empty allows every address
 * @param requiresSignature whether REST requests must be signed
 */
public record AccessPolicy(AddressList allowList, boolean requiresSignature) {
    public static final AccessPolicy OPEN = new AccessPolicy(AddressList.EMPTY, false);

    /** Throws like {@link AddressList#parse(List)}. */
    public AccessPolicy(List<String> allowedIps, boolean requiresSignature) {
        this(AddressList.parse(allowedIps), requiresSignature);
    }

    static AccessPolicy of(DatabaseRecord record) {
        return new AccessPolicy(record.getAllowedIpsList(), record.getRequiresSignature());
    }

    /** The allow-list's addresses and CIDR blocks, spelled as they were given. */
    public List<String> allowedIps() {
        return allowList.entries();
    }

    /** Whether a client at this address is allowed. Only an empty list allows an unknown (null) address. */
    public boolean allows(@Nullable InetAddress address) {
        return allowList.isEmpty() || (address != null && allowList.contains(address));
    }
}
