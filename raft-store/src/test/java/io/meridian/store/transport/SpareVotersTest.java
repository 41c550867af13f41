// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static io.meridian.store.transport.SpareVoters.INTERVAL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SpareVotersTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoop link = channel.eventLoop();
    private final List<String> events = new ArrayList<>();
    private long nanos;
    private final SpareVoters spares = new SpareVoters(() -> nanos);

    @BeforeEach
    void startStream() {
        channel.freezeTime();
        stream(SpareVoters.WINDOW_ENTRIES);
        spares.sent("b");
    }

    @AfterEach
    void close() {
        var _ = channel.finishAndReleaseAll();
    }

    private void stream(int entries) {
        for (int i = 0; i < entries; i++) {
            spares.applied(true);
        }
    }

    private void pass(long time) {
        nanos += time;
        channel.advanceTimeBy(time, TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    private void reply(String name, boolean isNeeded) {
        spares.replied("b", isNeeded, () -> events.add(name), link);
    }

    private void grow(String node) {
        spares.resume(node, () -> events.add("grown " + node), link);
        pass(0);
    }

    @Test
    void aVoterOfTheQuorumIsNeverDelayed() {
        reply("reply", true);
        grow("b");

        assertThat(events).containsExactly("reply", "grown b");
    }

    @Test
    void aSpareVoterIsServedOneIntervalAfterItsLastRequest() {
        pass(INTERVAL_NANOS / 2);
        reply("reply", false);
        grow("b");
        grow("c");

        pass(INTERVAL_NANOS / 2 - 1);
        assertThat(events).containsExactly("grown c");
        pass(1);
        assertThat(events).containsExactly("grown c", "reply", "grown b");
    }

    @Test
    void entriesThatAreFurtherApartThanTheIntervalAreNotDelayed() {
        pass(INTERVAL_NANOS);
        reply("reply", false);
        grow("b");

        assertThat(events).containsExactly("reply", "grown b");
    }

    @Test
    void aVoterIsNotPacedWhileItAsksForReadIndexes() {
        spares.reads("b");
        reply("reading", false);
        pass(SpareVoters.READING_NANOS);
        spares.sent("b");
        reply("idle", false);

        assertThat(events).containsExactly("reading");
    }

    @Test
    void aSlowStreamIsNotPaced() {
        pass(SpareVoters.WINDOW_NANOS_MAX);
        stream(SpareVoters.WINDOW_ENTRIES);
        spares.sent("b");

        reply("reply", false);

        assertThat(events).containsExactly("reply");
    }

    @Test
    void aNeededReplyEndsThePacingAndFollowsTheHeldOnes() {
        reply("first", false);
        reply("second", true);
        assertThat(events).containsExactly("first", "second");

        grow("b");
        assertThat(events).containsExactly("first", "second", "grown b");
        pass(INTERVAL_NANOS);
        assertThat(events).hasSize(3);
    }

    @Test
    void anEntryOutsideAStreamEndsThePacingUntilThereIsAStreamAgain() {
        spares.applied(false);
        stream(SpareVoters.WINDOW_ENTRIES - 1);
        reply("first", false);
        stream(1);
        reply("second", false);

        assertThat(events).containsExactly("first");
    }
}
