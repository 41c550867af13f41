// SPDX-License-Identifier: Apache-2.0
/**
 * The stored records of workflow runs, and the requests that change them.
 *
 * <p>Start reading at {@link io.meridian.engine.queue.workflow.model.Run} and
 * {@link io.meridian.engine.queue.workflow.model.Entry}.
 */
@NullMarked
package io.meridian.engine.queue.workflow.model;

import org.jspecify.annotations.NullMarked;
