// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a client's topic operations in its router session, whichever protocol it uses.
 *
 * <p>Start reading at {@link io.meridian.kafka.session.RoutedTopicSession}.
 */
@NullMarked
package io.meridian.kafka.session;

import org.jspecify.annotations.NullMarked;
