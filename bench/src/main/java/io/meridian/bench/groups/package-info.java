// SPDX-License-Identifier: Apache-2.0
/**
 * Measures what several groups in a region bring, on processes, and works out from that what larger regions would take.
 * Start reading at {@link io.meridian.bench.groups.GroupsCommand}.
 */
@NullMarked
package io.meridian.bench.groups;

import org.jspecify.annotations.NullMarked;
