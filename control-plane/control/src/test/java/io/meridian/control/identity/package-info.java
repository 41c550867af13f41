// SPDX-License-Identifier: Apache-2.0
/** Tests of clusters that are bootstrapped a second time. */
@NullMarked
package io.meridian.control.identity;

import org.jspecify.annotations.NullMarked;
