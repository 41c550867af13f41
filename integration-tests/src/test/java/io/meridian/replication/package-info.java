// SPDX-License-Identifier: Apache-2.0
/** Consistency, learners and restarts. */
@NullMarked
package io.meridian.replication;

import org.jspecify.annotations.NullMarked;
