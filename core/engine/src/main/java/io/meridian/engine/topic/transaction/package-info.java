// SPDX-License-Identifier: Apache-2.0
/**
 * Kafka's transactions. A transaction's partitions and consumer groups are in one Raft group, so a single log entry
 * ends it, and there is no coordinator besides these rows.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.transaction.TransactionOperations}.
 */
@NullMarked
package io.meridian.engine.topic.transaction;

import org.jspecify.annotations.NullMarked;
