// SPDX-License-Identifier: Apache-2.0
/** The ACL commands: a database's users and their permissions. */
@NullMarked
package io.meridian.engine.family.acl;

import org.jspecify.annotations.NullMarked;
