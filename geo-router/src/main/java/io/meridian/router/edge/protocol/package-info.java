// SPDX-License-Identifier: Apache-2.0
/** The messages of {@code MERIDIAN EDGE}, which both edges and origins use. */
@NullMarked
package io.meridian.router.edge.protocol;

import org.jspecify.annotations.NullMarked;
