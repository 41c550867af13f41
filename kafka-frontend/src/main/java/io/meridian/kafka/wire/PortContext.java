// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.kafka.api.KafkaNode;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.time.NodeClock;

/**
 * What the connections of a Kafka port share.
 *
 * @param parsed the budget for the objects that requests are parsed into
 * @param responses the budget for responses, from when they are reserved until they are written
 */
record PortContext(
        KafkaNode node,
        ApiTable apis,
        KafkaLimits limits,
        ClientOrigins origins,
        SharedBudget parsed,
        SharedBudget responses,
        RequestCounts counts,
        NodeClock clock) {}
