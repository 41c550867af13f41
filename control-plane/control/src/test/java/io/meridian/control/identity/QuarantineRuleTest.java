// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.ClusterOrigin;
import io.meridian.store.identity.ClusterIdentity;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class QuarantineRuleTest {
    private static final RegionId US = new RegionId("us");
    private static final Topology SEEDED = new Topology("shop", List.of(region("us"), region("eu")));
    private static final ClusterIdentity BOOTSTRAPPED_AGAIN = new ClusterIdentity(2_000, Map.of("us/0", 2L));
    private static final ClusterOrigin EARLIER = ClusterOrigin.newBuilder()
            .setCreatedMillis(1_000)
            .putIncarnations("us/0", 1)
            .putIncarnations("eu/0", 7)
            .build();

    @Test
    void aRegionThatBootstrappedInIsolationStops() {
        assertThat(QuarantineRule.mustStop(US, SEEDED, BOOTSTRAPPED_AGAIN, "eu-1", EARLIER))
                .isTrue();
    }

    @Test
    void aNodeThatIsRefusingAMemberBeforeItsFirstEntryStops() {
        assertThat(QuarantineRule.mustStop(US, SEEDED, new ClusterIdentity(2_000, Map.of()), "eu-1", EARLIER))
                .isTrue();
    }

    @Test
    void aCallerFromAnOlderReleaseCountsAsEarlier() {
        assertThat(QuarantineRule.mustStop(US, SEEDED, BOOTSTRAPPED_AGAIN, "eu-1", ClusterOrigin.getDefaultInstance()))
                .isTrue();
    }

    @Test
    void dataThatIsOlderThanTheCallersOrWasUpgradedOrRestoredNeverStops() {
        for (long created : new long[] {0, 500, 1_000}) {
            ClusterIdentity own = new ClusterIdentity(created, Map.of("us/0", 2L));
            assertThat(QuarantineRule.mustStop(US, SEEDED, own, "eu-1", EARLIER))
                    .isFalse();
        }
    }

    @Test
    void aClusterWhoseTopologyHasChangedNeverStops() {
        Topology changed =
                new Topology(SEEDED.record().toBuilder().setVersion(1).build());
        assertThat(QuarantineRule.mustStop(US, changed, BOOTSTRAPPED_AGAIN, "eu-1", EARLIER))
                .isFalse();
    }

    @Test
    void aNodeWithDataOfAnotherRegionNeverStops() {
        ClusterIdentity own = new ClusterIdentity(2_000, Map.of("us/0", 2L, "eu/0", 8L));
        assertThat(QuarantineRule.mustStop(US, SEEDED, own, "eu-4", EARLIER)).isFalse();
    }

    @Test
    void aVoterOnAnOutdatedDirectoryQuarantinesNoNode() {
        assertThat(QuarantineRule.mustStop(US, SEEDED, BOOTSTRAPPED_AGAIN, "us-2", EARLIER))
                .isFalse();
    }

    @Test
    void aRegionThatStartsLateCausesNoConflict() {
        assertThat(new ClusterIdentity(2_000, Map.of("ap/0", 9L)).conflictWith(EARLIER))
                .isEmpty();
        assertThat(ClusterIdentity.unknown().conflictWith(EARLIER)).isEmpty();
        assertThat(BOOTSTRAPPED_AGAIN.conflictWith(EARLIER).orElseThrow()).contains("us/0", "0000000000000001 there");
    }

    private static Region region(String name) {
        RegionId id = new RegionId(name);
        return new Region(
                id,
                IntStream.rangeClosed(1, 3)
                        .mapToObj(i -> new NodeAddress(
                                new NodeId(name + "-" + i), id, HostPort.parse(name + "-" + i + ":7400")))
                        .toList());
    }
}
