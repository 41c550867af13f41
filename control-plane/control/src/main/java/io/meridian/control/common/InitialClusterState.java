// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

/** What a node assumes when it has no data and no other node responds. */
public enum InitialClusterState {
    /** The cluster is new, and the node may bootstrap it. */
    NEW,
    /** The cluster exists, and the node waits for a member. */
    EXISTING
}
