// SPDX-License-Identifier: Apache-2.0
/**
 * Serves typed endpoints. Start at {@link io.meridian.management.api.Endpoint}, which declares one, and
 * {@link io.meridian.management.api.ApiDispatcher}, which authenticates, runs and audits a request.
 */
@NullMarked
package io.meridian.management.api;

import org.jspecify.annotations.NullMarked;
