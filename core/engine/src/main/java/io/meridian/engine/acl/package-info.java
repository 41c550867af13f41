// SPDX-License-Identifier: Apache-2.0
/**
 * ACL users and their rules as plain data.
 *
 * <p>It does not import the command table; {@code command.Permissions} checks commands against these rules. Start
 * reading at {@link io.meridian.engine.acl.AclUser}.
 */
@NullMarked
package io.meridian.engine.acl;

import org.jspecify.annotations.NullMarked;
