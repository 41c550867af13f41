// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.control.catalog;

import org.jspecify.annotations.NullMarked;
