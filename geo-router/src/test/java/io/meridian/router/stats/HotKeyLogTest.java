// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CpuTime;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.HotKeys.Options;
import io.meridian.engine.command.HotKeys.Share;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.common.Environment;
import io.meridian.time.NodeClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotKeyLogTest {
    private static final Options BOTH = new Options(true, true, 2, 0, 1);
    private static final CpuTime BEFORE = new CpuTime(10, 5);

    private final HotKeyLog log = new HotKeyLog(Environment.of(NodeClock.ofSystem()));

    private void ran(int database, long now, long micros, String... words) {
        Args line = Args.of(words);
        log.ran(database, AllCommands.TABLE.require(line).spec(), line, micros * 1_000, now);
    }

    private HotKeys report(long now) {
        return log.report(1, now, new CpuTime(17, 6)).orElseThrow();
    }

    private static Share share(String key, long amount) {
        return new Share(Bytes.of(key), amount);
    }

    @Test
    void commandsCostIsAttributedToEachOfItsKeys() {
        assertThat(log.start(1, BOTH, 100, BEFORE)).isTrue();
        ran(1, 101, 5, "MSET", "a", "1", "b", "2");
        ran(1, 102, 7, "GET", "b");
        ran(1, 103, 1, "GET", "c");
        ran(1, 104, 9, "PING");
        ran(2, 105, 99, "GET", "of another database");
        log.sent(1, List.of(Bytes.of("a")), 30, 106);

        HotKeys report = report(110);
        assertThat(report.time()).isEqualTo(new HotKeys.Usage(22, 18, List.of(share("b", 12), share("a", 5))));
        assertThat(report.traffic()).isEqualTo(new HotKeys.Usage(30, 30, List.of(share("a", 30))));
        assertThat(report.cpu()).isEqualTo(new CpuTime(7, 1));
        assertThat(report.millis()).isEqualTo(10);
    }

    @Test
    void recordingStopsAtItsDurationAndKeepsTheResult() {
        log.start(1, new Options(true, false, 2, 50, 1), 100, BEFORE);
        assertThat(log.start(1, BOTH, 149, BEFORE)).isFalse();
        ran(1, 149, 5, "GET", "a");
        assertThat(log.isAny()).isTrue();
        assertThat(log.isRecording(1, 149)).isTrue();
        assertThat(log.isRecording(2, 149)).isFalse();
        assertThat(log.isRecording(1, 150)).isFalse();

        assertThat(log.isAny()).isFalse();
        assertThat(log.stop(1, 160)).isFalse();
        assertThat(report(500).isActive()).isFalse();
        assertThat(report(500).millis()).isEqualTo(50);
        assertThat(report(500).time().heaviest()).containsExactly(share("a", 5));
        assertThat(log.start(1, BOTH, 600, BEFORE)).isTrue();
        assertThat(report(600).time().heaviest()).isEmpty();
    }

    @Test
    void heavyKeyIsFoundAmongVeryManyKeys() {
        HeavyHitters keys = new HeavyHitters();
        for (int i = 0; i < 200_000; i++) {
            keys.add(Bytes.of("key:" + i), 1);
            if (i % 100 == 0) {
                keys.add(Bytes.of("hot"), 10);
            }
        }

        Share first = keys.usage(1).heaviest().getFirst();
        assertThat(first.key()).isEqualTo(Bytes.of("hot"));
        assertThat(first.amount()).isBetween(19_000L, 20_000L);
    }

    @Test
    void samplingRatioLimitsTheCommandsWhoseKeysAreRecorded() {
        log.start(1, new Options(true, false, 1, 0, 10), 100, BEFORE);
        for (int i = 0; i < 10_000; i++) {
            ran(1, 101, 1, "GET", "a");
        }

        assertThat(report(101).time().all()).isEqualTo(10_000);
        assertThat(report(101).time().attributed()).isBetween(500L, 1_500L);
    }
}
