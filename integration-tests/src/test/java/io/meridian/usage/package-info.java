// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.control.backup;

import org.jspecify.annotations.NullMarked;
