// SPDX-License-Identifier: Apache-2.0

/**
 * The clients and checks of a run in which databases are created, changed, put to sleep and deleted.
 *
 * <p>Start with {@link io.meridian.chaos.tenants.TenantWorkload} for the clients, and with
 * {@link io.meridian.chaos.tenants.TenantChecks} for the guarantees.
 */
@NullMarked
package io.meridian.chaos.tenants;

import org.jspecify.annotations.NullMarked;
