// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import org.jspecify.annotations.Nullable;

/**
 * The sender of a request to the admin port.
 *
 * @param address such as {@code "10.0.0.7:51312"}
 * @param authorization the value of the Authorization header
 * @param isRemotePlaintext whether it connects from another machine without TLS although this node has a
 *     certificate
 */
public record Caller(String address, @Nullable String authorization, boolean isRemotePlaintext) {
    @Override
    public String toString() {
        return "Caller[" + address + "]";
    }
}
