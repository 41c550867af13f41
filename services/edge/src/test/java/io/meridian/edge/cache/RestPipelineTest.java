// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.edge.link.Position;
import io.meridian.edge.rest.RestPipeline;
import io.meridian.metadata.Consistency;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order and the usage of a REST pipeline's reads, in a {@link Simulation}. */
@Tag("long")
class RestPipelineTest {
    private final Simulation world = new Simulation();
    private final SimulatedOrigin origin = world.first;

    @BeforeEach
    void openLink() {
        start(Consistency.EVENTUAL, "other");
        world.settle();
    }

    private RestPipeline start(Consistency level, String... keys) {
        return RestPipeline.start(world.cache, level, Position.NONE, keys);
    }

    private void writeAndApply(String... keys) {
        for (String key : keys) {
            origin.applyUpTo(world.log.append(key, world.nowMillis(), WriteLog.NEVER));
        }
    }

    /** Has the origin read a key for another client, and leaves the reply under way. */
    private void beginFill(String key) {
        start(Consistency.EVENTUAL, key);
        world.runEdge();
        while (origin.connections().getFirst().receive()) {
            // Pings may precede the read.
        }
    }

    @Test
    void anEventualPipelineRejectsAFillThatIsOlderThanAnEarlierReply() {
        beginFill("b");
        writeAndApply("b", "a");

        RestPipeline pipeline = start(Consistency.EVENTUAL, "a", "b");
        world.run(500);

        assertThat(pipeline.outcome()).isEqualTo("2 1");
    }

    @Test
    void anEventualPipelineRejectsAHitThatIsOlderThanAnEarlierReply() {
        start(Consistency.EVENTUAL, "b");
        world.settle();
        // The origin reads entries whose invalidations it has not sent yet.
        origin.holdsInvalidations = true;
        writeAndApply("b", "a");

        RestPipeline pipeline = start(Consistency.EVENTUAL, "a", "b");
        world.exchange();
        origin.connections().getFirst().invalidateAll();
        world.run(500);

        assertThat(pipeline.outcome()).isEqualTo("2 1");
    }

    @Test
    void aSessionPipelineRejectsAFillWhoseTokenIsNewerThanItsReply() {
        writeAndApply("b", "a");
        origin.entriesDuringRead = 2;
        beginFill("b");
        origin.entriesDuringRead = 0;
        origin.connections().getFirst().invalidateAll();

        RestPipeline pipeline = start(Consistency.SESSION, "a", "b");
        world.run(500);

        assertThat(pipeline.outcome()).isEqualTo("2 1");
    }

    @Test
    void anEventualPipelineDoesNotWaitForItsClientsToken() {
        start(Consistency.EVENTUAL, "a", "b");
        world.settle();
        Position ahead = WriteLog.position(9);

        RestPipeline pipeline = RestPipeline.start(world.cache, Consistency.EVENTUAL, ahead, "a", "b");

        assertThat(pipeline.outcome()).isEqualTo("0 0");
        assertThat(pipeline.position()).isEqualTo(ahead);
    }

    @Test
    void aPipelineThatPassesThroughCountsNoHits() {
        origin.hitsAllowed = 2;
        world.settle();

        assertThat(start(Consistency.EVENTUAL, "other", "other", "other").outcome())
                .isEqualTo("bypass");
        world.run(1_500);
        assertThat(origin.reportedHits).isZero();

        assertThat(start(Consistency.EVENTUAL, "other", "other").outcome()).isEqualTo("0 0");
        world.run(1_500);
        assertThat(origin.reportedHits).isEqualTo(2);
    }

    @Test
    void aMissThatIsLookedUpAgainCountsOnce() {
        // At an odd index a fill is not known to be as new as the token of the fill before it.
        writeAndApply("a");

        RestPipeline pipeline = start(Consistency.SESSION, "a", "b");
        world.run(1_500);

        assertThat(pipeline.outcome()).isEqualTo("1 0");
        assertThat(origin.reads).isEqualTo(3);
        assertThat(origin.reportedHits).isZero();
    }
}
