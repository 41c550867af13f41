// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP API of workflows, as the SDKs {@code @upstash/workflow} and {@code upstash-workflow} use it.
 *
 * <p>Starts and most steps arrive as published messages. Start reading at
 * {@link io.meridian.queue.workflow.WorkflowActions}.
 */
@NullMarked
package io.meridian.queue.workflow;

import org.jspecify.annotations.NullMarked;
