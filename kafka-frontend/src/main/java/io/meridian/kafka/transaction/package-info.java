// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of idempotent and transactional producers. Each is one operation of the engine, so any node serves them.
 *
 * <p>Start reading at {@link io.meridian.kafka.transaction.TransactionApis}.
 */
@NullMarked
package io.meridian.kafka.transaction;

import org.jspecify.annotations.NullMarked;
