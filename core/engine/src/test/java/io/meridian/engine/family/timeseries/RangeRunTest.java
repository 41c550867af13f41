// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.DeferredRead;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeRunTest {
    private final SeriesCli cli = new SeriesCli();
    private final List<DeferredRead> deferred = new ArrayList<>();
    private final KeyspaceView keys;

    RangeRunTest() {
        for (String key : List.of("a", "b", "c")) {
            cli.given("TS.ADD " + key + " 0 1 LABELS kind x", "TS.ADD " + key + " 400000 2");
        }
        keys = cli.redis.state().view(0, 0, cli.redis.nowMillis(), 0);
        keys.deferTo(deferred::add);
    }

    private Reply start(String line) {
        Args args = Args.of(line.split(" "));
        Command.Read read =
                (Command.Read) AllCommands.TABLE.named(args.textAt(0)).orElseThrow();
        return read.parser().parse(args).answer(keys);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TS.RANGE a - + AGGREGATION sum,min 1 EMPTY",
                "TS.MRANGE - + AGGREGATION sum 1 EMPTY FILTER kind=x",
                "TS.MREVRANGE - + AGGREGATION sum 2 EMPTY FILTER kind=x"
            })
    void tooManyEmptyBucketsAreRefusedBeforeAnyIsComputed(String line) {
        assertThat(start(line)).isEqualTo(Errors.TOO_MANY_ITEMS);
        assertThat(keys.workUnits()).isLessThan(100);
    }

    @Test
    void soAreTooManyRowsToMerge() {
        for (int i = 0; i < 20; i++) {
            cli.given("TS.ADD s" + i + " 0 1 LABELS kind x", "TS.ADD s" + i + " 400000 2");
        }

        Reply reply = start("TS.MRANGE - + AGGREGATION sum 1 EMPTY FILTER kind=x GROUPBY kind REDUCE sum");

        assertThat(((Reply.Failure) reply).line()).contains("GROUPBY would merge more than");
        assertThat(keys.workUnits()).isLessThan(1_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TS.RANGE a 7 + ALIGN 3 AGGREGATION last 30 EMPTY",
                "TS.MRANGE - + WITHLABELS AGGREGATION last 30 EMPTY FILTER kind=x",
                "TS.MREVRANGE - + AGGREGATION twa 30 EMPTY FILTER kind=x GROUPBY kind REDUCE sum"
            })
    void manyBucketsAreComputedAfterwardsFromTheStateThatTheQuerySaw(String line) {
        Reply expected = cli.redis.run(line).reply();

        var _ = start(line);
        cli.given("TS.ADD a 5000 9", "TS.ADD c 5000 9", "TS.ALTER c LABELS kind y");

        assertThat(keys.workUnits()).isLessThan(100);
        LongAdder charged = new LongAdder();
        assertThat(((DeferredRead.Frozen) deferred.getFirst()).finish(charged::add))
                .isEqualTo(expected);
        assertThat(charged.sum()).isGreaterThan(13_000 * 100);
    }

    @Test
    void bucketsAreCountedExactly() {
        Buckets buckets = new Buckets(7, 3);
        for (long from = 0; from < 30; from++) {
            for (long to = from; to < 30; to++) {
                assertThat(buckets.count(from, to, 100))
                        .isEqualTo(LongStream.rangeClosed(from, to)
                                .map(buckets::last)
                                .distinct()
                                .count());
            }
        }
        assertThat(new Buckets(1, 0).count(0, Long.MAX_VALUE, 100)).isEqualTo(100);
    }
}
