// SPDX-License-Identifier: Apache-2.0
/**
 * Summarizes measured results, and writes them into Markdown files, such as those in bench/results.
 *
 * <p>Start reading at {@link io.meridian.bench.docs.MarkedSection}.
 */
@NullMarked
package io.meridian.bench.docs;

import org.jspecify.annotations.NullMarked;
