// SPDX-License-Identifier: Apache-2.0
/**
 * The files of a new cluster or node, for {@code meridian init} and {@code join}. Start at
 * {@link io.meridian.server.setup.SetupFolder}.
 */
@NullMarked
package io.meridian.server.setup;

import org.jspecify.annotations.NullMarked;
