// SPDX-License-Identifier: Apache-2.0
/**
 * Workflow runs, as an extension of the message queue.
 *
 * <p>A workflow is a function behind a URL. For each run the server keeps a list of entries, and each entry has a
 * message that delivers the list up to that entry. The SDK replays the function with the results in the list, runs the
 * first step that has none, and submits its result as the next entry.
 *
 * <pre>
 * Starts --&gt; Entries --&gt; RunMessages --&gt; the SDK --&gt; Submissions: an entry, a wait, a call or a child
 *                        |               '--&gt; Runs.end --&gt; Cleanup
 *                        '--&gt; Failures --&gt; Starts: resume or restart
 * </pre>
 *
 * <p>A run that has not ended always has an unfinished message, a waiter with a deadline, or a child, so it cannot
 * hang. Start reading at {@link io.meridian.engine.queue.workflow.Submissions}.
 */
@NullMarked
package io.meridian.engine.queue.workflow;

import org.jspecify.annotations.NullMarked;
