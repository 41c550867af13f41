// SPDX-License-Identifier: Apache-2.0
/**
 * Claims the due messages of the groups that this node leads, has them sent, and reports the results.
 *
 * <pre>
 * AlarmWatch --due--&gt; DatabaseDispatch --Sync--&gt; GroupOutbox --&gt; the group's leader
 *                      |            ^
 *                   claims       attempts
 *                      v            |
 *                      Requests, within Capacity --&gt; Sender
 * </pre>
 *
 * <p>All state belongs to the thread {@code queue-dispatch}. Start reading at
 * {@link io.meridian.queue.dispatch.Dispatcher}.
 */
@NullMarked
package io.meridian.queue.dispatch;

import org.jspecify.annotations.NullMarked;
