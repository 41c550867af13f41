// SPDX-License-Identifier: Apache-2.0
/**
 * Parses, limits, validates and caches GraphQL documents. Start at {@link io.meridian.graphql.document.Compiler}.
 */
@NullMarked
package io.meridian.graphql.document;

import org.jspecify.annotations.NullMarked;
