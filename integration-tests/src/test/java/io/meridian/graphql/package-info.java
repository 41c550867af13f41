// SPDX-License-Identifier: Apache-2.0
/** Tests of the GraphQL API against real nodes. */
@NullMarked
package io.meridian.graphql;

import org.jspecify.annotations.NullMarked;
