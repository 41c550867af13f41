// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

/** The JDK's internals are not those that the simulator's hooks were written for. */
public final class UnknownJdkException extends RuntimeException {
    public UnknownJdkException(String difference) {
        super("the simulator does not support this JDK (%s %s): %s. Use JDK %d on Linux or macOS, or adapt JdkChanges"
                .formatted(System.getProperty("java.vendor"), Runtime.version(), difference, JdkPatch.RELEASE));
    }
}
