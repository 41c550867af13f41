// SPDX-License-Identifier: Apache-2.0
/**
 * The management API, which is compatible with Upstash's (ADR 0082, docs/guides/databases.md). Start at
 * {@link io.meridian.management.ManagementApi}.
 */
@NullMarked
package io.meridian.management;

import org.jspecify.annotations.NullMarked;
