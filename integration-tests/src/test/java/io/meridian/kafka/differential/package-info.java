// SPDX-License-Identifier: Apache-2.0
/** Sends the same requests to Meridian and to a Kafka broker. {@link Intended} lists the accepted differences. */
@NullMarked
package io.meridian.kafka.differential;

import org.jspecify.annotations.NullMarked;
