// SPDX-License-Identifier: Apache-2.0
/** Tests for this package. */
@NullMarked
package io.meridian.bench.tenants;

import org.jspecify.annotations.NullMarked;
