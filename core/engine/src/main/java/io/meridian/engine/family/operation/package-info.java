// SPDX-License-Identifier: Apache-2.0
/** What the internal commands of the message queue and of Kafka topics have in common. */
@NullMarked
package io.meridian.engine.family.operation;

import org.jspecify.annotations.NullMarked;
