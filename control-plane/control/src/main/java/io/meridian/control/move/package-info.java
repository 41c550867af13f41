// SPDX-License-Identifier: Apache-2.0
/**
 * Online moves of a database's keys from one group to another: copy, fence, switch and cleanup.
 *
 * <p>Start at {@link io.meridian.control.move.Mover}, then {@code MoveAttempt}.
 *
 * <p>Changed keys are copied again in rounds, each of which the new group applies as a whole. If a failover leaves
 * neither the switch nor the old keys, the database therefore continues as of the last complete round. Without such a
 * round it has the keys that had arrived, and no messages or topics.
 *
 * <p>The switch starts once a majority of the new group's voters has every record of topics that existed up to ten
 * seconds earlier. The replicas fetch the rest afterwards, and read it from the old group's files meanwhile.
 */
@NullMarked
package io.meridian.control.move;

import org.jspecify.annotations.NullMarked;
