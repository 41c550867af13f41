// SPDX-License-Identifier: Apache-2.0
/**
 * The extension point for other request languages on the REST port. Start at {@link io.meridian.rest.dialect.Dialect}.
 */
@NullMarked
package io.meridian.rest.dialect;

import org.jspecify.annotations.NullMarked;
