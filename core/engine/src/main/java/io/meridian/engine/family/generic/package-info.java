// SPDX-License-Identifier: Apache-2.0
/** Commands on keys of any type, including expiry and SORT, and on whole databases. */
@NullMarked
package io.meridian.engine.family.generic;

import org.jspecify.annotations.NullMarked;
