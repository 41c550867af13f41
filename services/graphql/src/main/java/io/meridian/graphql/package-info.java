// SPDX-License-Identifier: Apache-2.0
/**
 * The GraphQL API: typed fields for Redis commands, served on the REST port. Start at
 * {@link io.meridian.graphql.GraphqlApi}.
 */
@NullMarked
package io.meridian.graphql;

import org.jspecify.annotations.NullMarked;
