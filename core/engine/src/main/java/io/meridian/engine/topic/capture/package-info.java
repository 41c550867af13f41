// SPDX-License-Identifier: Apache-2.0
/**
 * Notes which keys a command changes, for the change feeds of its database.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.capture.ChangeCapture}.
 */
@NullMarked
package io.meridian.engine.topic.capture;

import org.jspecify.annotations.NullMarked;
