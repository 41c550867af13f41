// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

/** A replay cannot continue now; the same command resumes it. The message is for the operator. */
final class ReplayStoppedException extends Exception {
    private static final long serialVersionUID = 1;

    ReplayStoppedException(String reason) {
        super(reason);
    }
}
