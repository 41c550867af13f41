// SPDX-License-Identifier: Apache-2.0
/** The endpoints for the caller's account, teams, API keys and audit log. */
@NullMarked
package io.meridian.management.account;

import org.jspecify.annotations.NullMarked;
