// SPDX-License-Identifier: Apache-2.0
/**
 * Signing in with OpenID Connect, and the sessions that result. Start at
 * {@link io.meridian.management.signin.SignInEndpoints}.
 */
@NullMarked
package io.meridian.management.signin;

import org.jspecify.annotations.NullMarked;
