// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import java.util.function.BooleanSupplier;

/**
 * The caller of a request that another port has authenticated.
 *
 * @param actor see {@link io.meridian.router.common.Connection#actor}
 * @param isValid whether that port's credential still grants the access; it must not block. The session checks the
 *     database's user itself
 */
public record Admission(Access access, ClientOrigin origin, String actor, BooleanSupplier isValid) {}
