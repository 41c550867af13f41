// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.metadata.Database;
import io.meridian.metadata.limit.Limit;
import java.util.Map;

/**
 * Finds a database's {@link TopicPolicy}.
 *
 * @param managed of the databases that were created at run time
 * @param configured by the names of configured databases
 */
public record TopicPolicies(TopicPolicy managed, Map<String, TopicPolicy> configured) {
    public TopicPolicies {
        configured = Map.copyOf(configured);
    }

    public TopicPolicy of(Database database) {
        TopicPolicy policy = database.isCreated() ? managed : configured.getOrDefault(database.name(), managed);
        return database.record()
                .map(record -> Limit.TOPIC_DISK_BYTES.of(record.getLimits()))
                .map(policy::withDiskBytes)
                .orElse(policy);
    }
}
