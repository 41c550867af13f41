// SPDX-License-Identifier: Apache-2.0
/** The audit log of each owner, which is replicated: {@link io.meridian.management.audit.AuditTrail}. */
@NullMarked
package io.meridian.management.audit;

import org.jspecify.annotations.NullMarked;
