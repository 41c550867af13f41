// SPDX-License-Identifier: Apache-2.0
/** Every kind of state in every mechanism that copies it, and the data of earlier releases. */
@NullMarked
package io.meridian.state;

import org.jspecify.annotations.NullMarked;
