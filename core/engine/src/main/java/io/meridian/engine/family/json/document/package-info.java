// SPDX-License-Identifier: Apache-2.0
/**
 * JSON values in memory: their packed and large representations, parsing, serialization and in-place edits.
 *
 * <p>Start with {@link io.meridian.engine.family.json.document.Json}. This package knows nothing of paths or commands.
 */
@NullMarked
package io.meridian.engine.family.json.document;

import org.jspecify.annotations.NullMarked;
