// SPDX-License-Identifier: Apache-2.0
/** Nodes as processes, started by the launcher. */
@NullMarked
package io.meridian.process;

import org.jspecify.annotations.NullMarked;
