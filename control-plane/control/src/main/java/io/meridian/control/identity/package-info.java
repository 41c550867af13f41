// SPDX-License-Identifier: Apache-2.0
/** Keeps a node that has lost its disk from serving a second, empty incarnation of its cluster (ADR 0066). */
@NullMarked
package io.meridian.control.identity;

import org.jspecify.annotations.NullMarked;
