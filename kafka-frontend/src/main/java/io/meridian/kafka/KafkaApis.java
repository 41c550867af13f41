// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.kafka.admin.AbsentFeatureApis;
import io.meridian.kafka.admin.AdminApis;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.cluster.Broker;
import io.meridian.kafka.cluster.Brokers;
import io.meridian.kafka.cluster.ClusterApis;
import io.meridian.kafka.fetch.FetchApi;
import io.meridian.kafka.fetch.OffsetApis;
import io.meridian.kafka.group.FindCoordinator;
import io.meridian.kafka.group.GroupApis;
import io.meridian.kafka.group.GroupRequests;
import io.meridian.kafka.produce.ProduceApi;
import io.meridian.kafka.transaction.AbortMarkers;
import io.meridian.kafka.transaction.TransactionAdminApis;
import io.meridian.kafka.transaction.TransactionApis;
import java.util.ArrayList;
import java.util.List;

/** The Kafka requests that this version serves, besides those with which a connection starts. */
public final class KafkaApis {
    private KafkaApis() {}

    public static List<KafkaApi> of(KafkaNode node, GroupRequests groups) {
        List<KafkaApi> apis = new ArrayList<>();
        // Producing and fetching.
        apis.add(ProduceApi.api());
        apis.add(FetchApi.api());
        apis.addAll(OffsetApis.ALL);

        // The cluster and the administration of topics.
        apis.addAll(ClusterApis.of(node));
        apis.addAll(AdminApis.of(
                node,
                call -> Brokers.of(node, call)::isReplicaOf,
                call -> Brokers.of(node, call).all().stream().map(Broker::id).toList()));

        // Consumer groups.
        apis.add(FindCoordinator.api(node));
        apis.addAll(new GroupApis(node, groups).all());

        // Producer ids and transactions.
        apis.addAll(TransactionApis.ALL);
        apis.addAll(TransactionAdminApis.of(node));
        apis.add(AbortMarkers.API);

        // Features that Meridian does not have.
        apis.addAll(AbsentFeatureApis.ALL);
        return List.copyOf(apis);
    }
}
