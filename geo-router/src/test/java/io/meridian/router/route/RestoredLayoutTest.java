// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.RemoteLeaderFixture;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a restore the topology knows of no moves, and each replica reveals its own once it has loaded. */
class RestoredLayoutTest extends RemoteLeaderFixture {
    @Test
    void aNewClientUsesTheLayoutOfAReplicaThatHasLoadedSinceTheLastTick() {
        Database database = router.catalog().find(0).orElseThrow();
        replica.serve(false);
        var _ = router.layouts().activate(database);
        router.layouts().tick();

        Layout moved = new Layout(2, "us/0", List.of(), List.of());
        replica.setOwnership(KeyOwnership.initial("us/0", moved));
        replica.serve(true);

        assertThat(router.layouts().activate(database).now().layout()).isEqualTo(moved);
    }

    @Test
    void aGroupThatWasRestoredToBeforeTheKeysArrivedDoesNotServeThem() {
        Layout.Fence arrival = new Layout.Fence("us/0", EngineReplica.INCARNATION + 1, 7, 0);
        router.layouts().switchTo(0, new Layout(2, "us/0", List.of(), List.of(arrival)), 0);

        send("SET k v");
        send("GET k");
        time.settle();

        assertThat(replies).hasSize(2).allMatch(reply -> reply.contains("TRYAGAIN"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noCommandIsForwardedToAGroupThatMayHaveBeenRestored(boolean hasState) {
        replica.serve(hasState);
        replica.incarnation(0);
        Layout.Fence arrival = new Layout.Fence("us/0", EngineReplica.INCARNATION + 1, 7, 0);
        router.layouts().switchTo(0, new Layout(2, "us/0", List.of(), List.of(arrival)), 0);

        send("SET k v");
        send("GET k");
        time.settle();

        assertThat(replies).hasSize(2).allMatch(reply -> reply.contains("TRYAGAIN"));
    }

    @Test
    void aClientThatCameBeforeSuchAGroupHadLoadedIsRefusedOnceItHas() {
        replica.serve(false);
        replica.incarnation(0);
        Layout.Fence arrival = new Layout.Fence("us/0", EngineReplica.INCARNATION + 1, 7, 0);
        router.layouts().switchTo(0, new Layout(2, "us/0", List.of(), List.of(arrival)), 0);
        send("SET k v");
        time.settle();

        replica.incarnation(EngineReplica.INCARNATION);
        replica.serve(true);
        replies.clear();
        send("GET k");
        time.settle();

        assertThat(replies).singleElement().asString().contains("TRYAGAIN");
    }
}
