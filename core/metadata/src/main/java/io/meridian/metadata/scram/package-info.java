// SPDX-License-Identifier: Apache-2.0
/**
 * The keys that verify a Kafka client's SCRAM login, and how they are derived from a password.
 *
 * <p>Start reading at {@link io.meridian.metadata.scram.ScramKeys}.
 */
@NullMarked
package io.meridian.metadata.scram;

import org.jspecify.annotations.NullMarked;
