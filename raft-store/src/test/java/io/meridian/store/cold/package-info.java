// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.store.cold;

import org.jspecify.annotations.NullMarked;
