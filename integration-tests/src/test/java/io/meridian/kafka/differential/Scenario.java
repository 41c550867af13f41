// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A sequence of requests for both brokers.
 *
 * @param subjects the script runs until these have had every offered version. Other requests have their newest
 */
record Scenario(String name, Set<ApiKeys> subjects, Consumer<Brokers> script) {
    static Scenario of(String name, Consumer<Brokers> script, ApiKeys... subjects) {
        return new Scenario(name, Set.of(subjects), script);
    }
}
