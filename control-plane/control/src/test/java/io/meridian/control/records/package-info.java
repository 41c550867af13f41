// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.control.records;

import org.jspecify.annotations.NullMarked;
