// SPDX-License-Identifier: Apache-2.0
/**
 * The operator and the databases' owner, who use the admin and management APIs as the manual says.
 *
 * <p>Start reading at {@link io.meridian.simulation.operator.Recovery}.
 */
@NullMarked
package io.meridian.simulation.operator;

import org.jspecify.annotations.NullMarked;
