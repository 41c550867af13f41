// SPDX-License-Identifier: Apache-2.0
/**
 * Who calls the API, and what they may do: accounts, teams and API keys. Start at
 * {@link io.meridian.management.identity.Principals}.
 */
@NullMarked
package io.meridian.management.identity;

import org.jspecify.annotations.NullMarked;
