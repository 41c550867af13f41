// SPDX-License-Identifier: Apache-2.0
/** Tests of what is worked out from the costs of roles. */
@NullMarked
package io.meridian.bench.groups;

import org.jspecify.annotations.NullMarked;
