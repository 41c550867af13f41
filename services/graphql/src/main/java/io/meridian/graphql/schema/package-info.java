// SPDX-License-Identifier: Apache-2.0
/**
 * The fields and their types. Start at {@link io.meridian.graphql.schema.Fields}, the table of all fields.
 */
@NullMarked
package io.meridian.graphql.schema;

import org.jspecify.annotations.NullMarked;
