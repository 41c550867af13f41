// SPDX-License-Identifier: Apache-2.0
/**
 * Admin operations: their registry, authorization, audit trail and results. Independent of HTTP.
 *
 * <p>Start at {@link io.meridian.control.operation.OperationRegistry}.
 */
@NullMarked
package io.meridian.control.operation;

import org.jspecify.annotations.NullMarked;
