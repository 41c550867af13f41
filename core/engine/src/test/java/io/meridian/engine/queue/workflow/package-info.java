// SPDX-License-Identifier: Apache-2.0
/** Tests of workflow runs, on a queue with a manual clock. */
@NullMarked
package io.meridian.engine.queue.workflow;

import org.jspecify.annotations.NullMarked;
