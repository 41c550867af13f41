// SPDX-License-Identifier: Apache-2.0
/**
 * The cluster's metadata as immutable values: nodes, groups, databases and users.
 *
 * <p>Imports only the engine and the protobuf records. Start at {@link io.meridian.metadata.Topology} for nodes and
 * groups, and at {@link io.meridian.metadata.Catalog} for databases and users.
 */
@NullMarked
package io.meridian.metadata;

import org.jspecify.annotations.NullMarked;
