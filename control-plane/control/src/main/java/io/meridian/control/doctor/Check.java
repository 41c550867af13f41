// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import java.io.IOException;
import java.util.List;

/** Checks one aspect of a node for {@code admin doctor}; registered with {@link Doctor#check}. */
@FunctionalInterface
public interface Check {
    /**
     * The problems on this node, if any. Runs on a virtual thread, never concurrently with itself, and may take a
     * second. An exception is reported as a finding.
     */
    List<Finding> findings() throws IOException, InterruptedException;
}
