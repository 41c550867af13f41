// SPDX-License-Identifier: Apache-2.0
/**
 * Reads records and finds offsets, for Kafka's consumers and for other frontends.
 *
 * <p>Start reading at {@link io.meridian.kafka.fetch.BatchFetcher}.
 */
@NullMarked
package io.meridian.kafka.fetch;

import org.jspecify.annotations.NullMarked;
