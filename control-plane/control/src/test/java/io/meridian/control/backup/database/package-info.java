// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.control.backup.database;

import org.jspecify.annotations.NullMarked;
