// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes replies as GraphQL responses and events. Start at {@link io.meridian.graphql.response.OperationEncoder}.
 */
@NullMarked
package io.meridian.graphql.response;

import org.jspecify.annotations.NullMarked;
