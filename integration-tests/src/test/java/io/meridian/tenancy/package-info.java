// SPDX-License-Identifier: Apache-2.0
/** Isolation between databases, and sleep. */
@NullMarked
package io.meridian.tenancy;

import org.jspecify.annotations.NullMarked;
