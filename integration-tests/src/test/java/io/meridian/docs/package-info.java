// SPDX-License-Identifier: Apache-2.0
/** Runs the examples of the manual. */
@NullMarked
package io.meridian.docs;

import org.jspecify.annotations.NullMarked;
