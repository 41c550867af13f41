// SPDX-License-Identifier: Apache-2.0
/** Members, groups and the placement of replicas. */
@NullMarked
package io.meridian.members;

import org.jspecify.annotations.NullMarked;
