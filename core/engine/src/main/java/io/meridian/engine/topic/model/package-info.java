// SPDX-License-Identifier: Apache-2.0
/**
 * The stored records and the errors of topics.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.model.Topic}.
 */
@NullMarked
package io.meridian.engine.topic.model;

import org.jspecify.annotations.NullMarked;
