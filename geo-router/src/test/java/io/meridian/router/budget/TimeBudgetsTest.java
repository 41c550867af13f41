// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.limit.TimeLimits;
import io.meridian.router.testing.EngineReplica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TimeBudgetsTest {
    private static final long MILLI = 1_000_000;

    private final AtomicLong nanos = new AtomicLong();
    private final TimeBudgets budgets = new TimeBudgets(nanos::get);
    private final EngineReplica replica = new EngineReplica("us/0", "here");

    @AfterEach
    void close() {
        replica.close();
    }

    private void run(long millis) {
        nanos.addAndGet(budgets.waitNanos(0) + millis * MILLI);
        budgets.charge(replica, 0, millis * MILLI);
    }

    @Test
    void loopOfSlowReadsGetsAQuarterOfTheTimeNextToAWriter() {
        replica.otherWroteAgo(0);
        run(200);
        assertThat(budgets.waitNanos(0)).as("within the burst").isZero();

        for (int i = 1; i < 100; i++) {
            run(200);
        }

        assertThat(nanos.get() / MILLI).isBetween(78_000L, 80_000L);
        assertThat(budgets.waitNanos(1)).as("another database").isZero();
    }

    @Test
    void databaseThatIsAloneInItsGroupNeverWaits() {
        for (int i = 0; i < 100; i++) {
            run(200);
        }

        assertThat(nanos.get() / MILLI).isEqualTo(20_000);
        assertThat(budgets.throttled()).isEmpty();
    }

    private void giveCredits(long millisPerMinute) {
        budgets.limitBy(_ -> new TimeLimits(Optional.empty(), Optional.of(millisPerMinute)));
    }

    private static Spec spec(String... line) {
        return AllCommands.TABLE.require(Args.of(line)).spec();
    }

    @Test
    void creditsLimitADatabaseThatIsAlone() {
        giveCredits(10_000);
        while (nanos.get() < 10_000 * MILLI) {
            assertThat(budgets.waitNanos(0)).as("within a minute's credit").isZero();
            run(100);
        }

        for (int i = 0; i < 1_000; i++) {
            run(100);
        }

        assertThat(nanos.get() / MILLI).isBetween(595_000L, 605_000L);
        assertThat(budgets.waitNanos(0, spec("SET", "k", "v"))).isPositive();
        assertThat(budgets.waitNanos(0, spec("GET", "k"))).isZero();
        assertThat(budgets.throttled())
                .extracting(TimeBudgets.Throttled::usedNanos)
                .containsExactly(110_000 * MILLI);
    }

    @Test
    void commandsUnderAMillisecondAreChargedOnlyToADatabaseWithCredits() {
        replica.otherWroteAgo(0);
        TimeAccounts leader = budgets.accountsOf(replica);
        TimeAccounts.Use manyShort = new TimeAccounts.Use(2_000 * MILLI, 4_000, 0, 0);

        assertThat(leader.charge(0, manyShort)).isNull();
        giveCredits(10_000);

        assertThat(leader.charge(0, manyShort)).isNotNull();
        assertThat(leader.isOverdrawn(0)).isTrue();
        assertThat(leader.isOverdrawn(1)).isFalse();
    }

    @Test
    void nodeWithoutAReplicaPacesACommandByTheLeadersDebt() {
        Spec eval = spec("EVAL", "return 1", "0");

        budgets.adopt(new TimeAccounts.Debt(0, 50 * MILLI, 3_000 * MILLI, 0), null);
        budgets.ran(0, eval, 50 * MILLI);

        assertThat(budgets.waitNanos(0, eval)).isEqualTo(2_000 * MILLI);
        assertThat(budgets.weight(0, eval)).isEqualTo(TimeBudgets.WINDOW);
        assertThat(budgets.weight(0, spec("SET", "k", "v"))).isZero();
        nanos.addAndGet(3_000 * MILLI);
        budgets.tick();
        assertThat(budgets.weight(0, eval)).isZero();
    }

    @Test
    void scriptsOfADatabaseWithCreditsAreSentOneAtATimeUntilTheyProveFast() {
        giveCredits(10_000);
        Spec eval = spec("EVAL", "return 1", "0");
        assertThat(budgets.weight(0, eval)).isEqualTo(TimeBudgets.WINDOW);

        var _ = budgets.accountsOf(replica).charge(0, new TimeAccounts.Use(10_000, 2, 0, 0));
        budgets.answered(0, spec("SET", "k", "v"));
        assertThat(budgets.weight(0, eval)).isEqualTo(TimeBudgets.WINDOW);
        budgets.answered(0, eval);

        assertThat(budgets.weight(0, eval)).isOne();
    }

    @Test
    void liftingTheCreditLimitEndsTheWait() {
        giveCredits(100);
        run(200);
        assertThat(budgets.waitNanos(0)).isPositive();

        giveCredits(0);
        budgets.tick();

        assertThat(budgets.waitNanos(0)).isZero();
    }

    @Test
    void debtIsForgivenOnceTheOtherDatabaseIsIdle() {
        replica.otherWroteAgo(3_000 * MILLI);
        run(3_000);
        assertThat(budgets.waitNanos(0)).isEqualTo(8_000 * MILLI);

        nanos.addAndGet(1_001 * MILLI);

        assertThat(budgets.waitNanos(0)).isZero();
    }

    @Test
    void neighbourThatWaitsBehindABurstDoesNotCountAsIdle() {
        giveCredits(60_000);
        TimeAccounts leader = budgets.accountsOf(replica);
        for (int i = 0; i < 40; i++) {
            replica.otherWroteAgo(nanos.addAndGet(100 * MILLI));
            var _ = leader.charge(0, new TimeAccounts.Use(100 * MILLI, 1, 100 * MILLI, 1));
        }

        // Six times the four seconds, less the time that has passed and the burst.
        assertThat(budgets.waitNanos(0)).isEqualTo(19_000 * MILLI);
    }

    @Test
    void chargingAnOpenAccountTakesNoNodeWideLock() throws Exception {
        giveCredits(10_000);
        run(1);

        synchronized (budgets) {
            CompletableFuture.runAsync(() -> run(1), Thread.ofPlatform()::start).get(30, TimeUnit.SECONDS);
        }

        assertThat(budgets.chargedNanos()).isEqualTo(2 * MILLI);
    }
}
