// SPDX-License-Identifier: Apache-2.0
/**
 * The administration of topics, and their retention.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.admin.AdminOperations}.
 */
@NullMarked
package io.meridian.engine.topic.admin;

import org.jspecify.annotations.NullMarked;
