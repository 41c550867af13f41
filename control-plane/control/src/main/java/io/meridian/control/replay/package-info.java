// SPDX-License-Identifier: Apache-2.0
/**
 * {@code admin replay-lost}: applies the writes that a failover lost (ADR 0072). Start at {@code ReplayOperation}.
 *
 * <p>A lost cancel must find the replayed message, which has a new id. The two are applied in one transaction, and the
 * message is identified by its position among the write's messages to the same destination. That fails, and the cancel
 * is reported, if the outcome of the publish is unknown, if the queue itself created the message, or if the write now
 * publishes a different number of messages.
 *
 * <p>A lost Kafka batch is skipped if its idempotent producer has resent it to the new home, with the same sequence or
 * as one of the first five of a new epoch. It is appended with a warning if the new epoch began with other batches of
 * the same timestamps, if it is a day old, if the producer has used three newer epochs, or if the database has 100,000
 * producers. A resend under a new producer id, or in a new epoch after the replay has passed it, is not recognized.
 *
 * <p>A signed write is skipped if it is dated more than 10 s after the failover began, because the new home may have
 * run a copy of it. After a second or an abandoned failover, all are skipped.
 */
@NullMarked
package io.meridian.control.replay;

import org.jspecify.annotations.NullMarked;
