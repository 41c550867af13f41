// SPDX-License-Identifier: Apache-2.0
/** Tests of routing, and of the listener over loopback sockets. */
@NullMarked
package io.meridian.http;

import org.jspecify.annotations.NullMarked;
