// SPDX-License-Identifier: Apache-2.0
/** Commands that act on a connection: authentication, CLIENT, transactions and read consistency. */
@NullMarked
package io.meridian.engine.family.connection;

import org.jspecify.annotations.NullMarked;
