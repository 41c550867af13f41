// SPDX-License-Identifier: Apache-2.0
/**
 * Strictly typed JSON. {@link io.meridian.management.json.Shape} describes a Java type once, for both the validation of
 * requests and the OpenAPI document.
 */
@NullMarked
package io.meridian.management.json;

import org.jspecify.annotations.NullMarked;
