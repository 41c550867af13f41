// SPDX-License-Identifier: Apache-2.0
/**
 * Settings and small services that the whole control plane shares.
 *
 * <p>Imports no other package of this module. Start at {@link io.meridian.control.common.ControlConfig}, and at
 * {@link io.meridian.control.common.GroupCalls} to read or write any group.
 */
@NullMarked
package io.meridian.control.common;

import org.jspecify.annotations.NullMarked;
