// SPDX-License-Identifier: Apache-2.0
/**
 * The RedisJSON path language: parser, evaluator, filter expressions and their regular expressions.
 *
 * <p>Start with {@link io.meridian.engine.family.json.path.JsonPath}; {@link
 * io.meridian.engine.family.json.path.Selection} evaluates a path against a document.
 */
@NullMarked
package io.meridian.engine.family.json.path;

import org.jspecify.annotations.NullMarked;
