// SPDX-License-Identifier: Apache-2.0

/** Tests of the controller's decisions. */
@NullMarked
package io.meridian.control.controller;

import org.jspecify.annotations.NullMarked;
