// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.fault.ActiveFault;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultContext;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.Injection;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CoverageTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Fault OTHER = new Fault() {
        @Override
        public String name() {
            return "other";
        }

        @Override
        public Optional<ActiveFault> inject(FaultContext context) {
            return Optional.empty();
        }
    };
    private static final List<Fault> FAULTS = List.of(FaultTable.FIRST, OTHER, OTHER, OTHER);

    private final List<Operation> history = new ArrayList<>();
    private final List<Injection> injected = new ArrayList<>();

    private int restOperations;

    private void reads(int count, Level level) {
        add(count, new Call.Get(), Result.NIL, level);
    }

    private void transactions(int count) {
        add(count, new Call.CompareAndSet("a", "b"), new Result.Count(1), Level.LINEARIZABLE);
    }

    private void add(int count, Call call, Result result, Level level) {
        for (int i = 0; i < count; i++) {
            history.add(new Operation(1, "s", call, "k", result, i, i, Outcome.OK, new Place("us", "us-1"), level, 0));
        }
    }

    /** Adds successful calls of each recipe. */
    private void recipes(int count) {
        add(count, new Call.Pop(""), new Result.Text("1-1"), Level.LINEARIZABLE);
        add(count, new Call.Lock("1-2", 100), new Result.Elements(List.of("1", "100")), Level.LINEARIZABLE);
        add(count, new Call.Admit(6, 100, 100, false), new Result.Count(0), Level.LINEARIZABLE);
        add(count, new Call.Receive(), new Result.Elements(List.of("1-3", "1")), Level.EVENTUAL);
    }

    private void inject(Fault fault) {
        injected.add(new Injection(fault.name(), "us-1"));
    }

    private void enough() {
        reads(300, Level.SESSION);
        reads(300, Level.REGION);
        reads(300, Level.LINEARIZABLE);
        transactions(30);
        recipes(30);
        restOperations = 30;
        add(30, new Call.Get(), new Result.Text("v"), Level.EVENTUAL);
        // In flight while the reads are sent.
        history.add(new Operation(
                1,
                "s",
                new Call.SetWithTtl("v", 100, false),
                "k",
                Result.NIL,
                40,
                99,
                Outcome.OK,
                new Place("us", "us-1"),
                Level.LINEARIZABLE,
                0));
        inject(FaultTable.FIRST);
        inject(FaultTable.FIRST);
        inject(FaultTable.FIRST);
    }

    @Test
    void sufficientCoveragePasses() {
        enough();

        assertThat(Coverage.check(LONG, FAULTS, history, restOperations, injected))
                .isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void noProgressIsRequiredDuringAnOutageButEveryKindOfOperationIs() {
        enough();
        history.removeIf(operation -> operation.call() instanceof Call.CompareAndSet);
        injected.add(new Injection("starve voters", "us-1", LONG));
        assertMissing("at least 1 acknowledged transactions");

        transactions(1);

        assertThat(Coverage.check(LONG, FAULTS, history, restOperations, injected))
                .isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void aLeaderMustHaveBeenKilled() {
        enough();
        injected.replaceAll(_ -> new Injection(OTHER.name(), "us-1"));

        assertMissing("kill leader");
        assertThat(Coverage.check(LONG.minusSeconds(1), FAULTS, history, restOperations, injected))
                .isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void tenSecondsPerFaultRequireEveryFault() {
        enough();
        enough();
        Duration longer = Duration.ofSeconds(40);
        assertThat(Coverage.check(longer, FAULTS, history, restOperations, injected))
                .isInstanceOfSatisfying(
                        Verdict.Broken.class,
                        broken -> assertThat(broken.explanation()).contains("; missing: other"));

        inject(OTHER);
        assertThat(Coverage.check(longer, FAULTS, history, restOperations, injected))
                .as("one of three steps with the same name")
                .isInstanceOf(Verdict.Broken.class);
        assertThat(Coverage.checkAwaited(FAULTS, injected))
                .isEqualTo(new Verdict.Broken("never injected: other, other"));

        inject(OTHER);
        inject(OTHER);

        assertThat(Coverage.check(longer, FAULTS, history, restOperations, injected))
                .isInstanceOf(Verdict.Holds.class);
        assertThat(Coverage.checkAwaited(FAULTS, injected)).isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void unreadConsistencyLevelIsReported() {
        enough();
        history.clear();
        reads(600, Level.SESSION);

        assertMissing("at least 15 acknowledged linearizable reads");

        history.clear();
        reads(600, Level.LINEARIZABLE);

        assertMissing("at least 15 acknowledged session reads");
        assertMissing("at least 15 acknowledged region reads");
    }

    @Test
    void transactionsMustHaveBeenAcknowledged() {
        enough();
        history.removeIf(operation -> operation.call() instanceof Call.CompareAndSet);

        assertMissing("at least 3 acknowledged transactions with a watched key");
    }

    @Test
    void restPipelinesAndExpiringKeysAreRequired() {
        enough();
        restOperations = 2;
        history.removeIf(operation -> operation.call() instanceof Call.SetWithTtl);

        assertMissing("at least 3 operations over REST");
        assertMissing("at least 3 reads in a pipeline");
        assertMissing("at least 3 reads that found a key with a TTL");
        assertMissing("at least 3 reads that found such a key expired");
    }

    @Test
    void everyRecipeMustHaveSucceeded() {
        enough();
        history.removeIf(operation -> operation.call() instanceof Call.Recipe);
        add(30, new Call.Pop(""), Result.NIL, Level.LINEARIZABLE);
        add(30, new Call.Lock("1-2", 100), Result.NIL, Level.LINEARIZABLE);
        add(30, new Call.Admit(6, 100, 100, false), new Result.Count(-1), Level.LINEARIZABLE);

        assertMissing("at least 3 jobs taken");
        assertMissing("at least 3 locks acquired");
        assertMissing("at least 3 calls admitted");
        assertMissing("at least 3 messages received");
    }

    @Test
    void tooFewFaultsOrOperationsAreReported() {
        enough();
        injected.subList(1, injected.size()).clear();
        history.subList(149, history.size()).clear();

        assertMissing("at least 2 faults");
        assertMissing("at least 150 acknowledged operations");
    }

    private void assertMissing(String what) {
        assertThat(Coverage.check(LONG, FAULTS, history, restOperations, injected))
                .isInstanceOfSatisfying(
                        Verdict.Broken.class,
                        broken -> assertThat(broken.explanation()).contains(what));
    }
}
