// SPDX-License-Identifier: Apache-2.0
/** The GraphQL API. */
@NullMarked
package io.meridian.graphql;

import org.jspecify.annotations.NullMarked;
