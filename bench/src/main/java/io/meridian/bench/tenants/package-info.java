// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks of many databases on one cluster ({@code bench tenants}): creation, idle cost, wake time, more data than
 * heap, and isolation. Start reading at {@link io.meridian.bench.tenants.TenantsCommand}.
 */
@NullMarked
package io.meridian.bench.tenants;

import org.jspecify.annotations.NullMarked;
