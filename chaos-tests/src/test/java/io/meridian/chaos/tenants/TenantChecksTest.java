// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.tenants.Event.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test extends a history in which tenant 1 has created its database, with the token "a". */
class TenantChecksTest {
    private static final String HOME = "home-1";
    private static final String FAR = "far-1";
    private static final List<String> NODES = List.of(HOME, FAR);

    private final List<Event> history = new ArrayList<>();
    private final List<Audit> audits = new ArrayList<>();
    private final Map<String, Long> processes = new HashMap<>(Map.of(HOME, 1L, FAR, 2L));
    private Loss loss = Loss.NONE;
    private long now;

    @BeforeEach
    void create() {
        ok(Kind.CREATE, HOME, "a", "uuid");
    }

    private void add(
            Kind kind, String node, Outcome outcome, String token, String value, String error, String... values) {
        history.add(new Event(
                kind,
                1,
                node,
                processes.getOrDefault(node, 0L),
                ++now,
                ++now,
                outcome,
                token,
                value,
                List.of(values),
                error));
    }

    private void ok(Kind kind, String node, String token, String value, String... values) {
        add(kind, node, Outcome.OK, token, value, "", values);
    }

    private void denied(String node, String token) {
        add(Kind.READ, node, Outcome.FAIL, token, "", "WRONGPASS");
    }

    private static Audit.Listed listed(String label, String token) {
        return new Audit.Listed("t1-65537", "uuid", label, token);
    }

    /** An audit whose reads succeed at these nodes. */
    private void audit(List<String> readers, Audit.Listed... databases) {
        long start = ++now;
        for (Audit.Listed database : databases) {
            readers.forEach(node -> ok(Kind.LINEARIZABLE_READ, node, database.token(), ""));
            ok(Kind.WRITE, HOME, database.token(), "t1:" + now);
        }
        audits.add(new Audit(start, ++now, List.of(databases)));
    }

    /** Loses the home region now, and lets it return after these events. */
    private void failOver(boolean hasMetadata, Runnable meanwhile) {
        long cut = ++now;
        meanwhile.run();
        loss = new Loss(Set.of(HOME), hasMetadata, cut, cut, ++now, Set.of(1), Map.of());
    }

    private Map<String, Verdict> verdicts() {
        return TenantChecks.of(history, audits, loss, NODES);
    }

    private void assertBroken(String check, String explanation) {
        assertThat(verdicts().get(check))
                .isInstanceOfSatisfying(
                        Verdict.Broken.class,
                        broken -> assertThat(broken.explanation()).contains(explanation));
    }

    private void assertHolds(String check, String summary) {
        assertThat(verdicts().get(check))
                .isInstanceOfSatisfying(
                        Verdict.Holds.class,
                        holds -> assertThat(holds.summary()).contains(summary));
    }

    @Test
    void wholeLifecyclePassesEveryCheck() {
        ok(Kind.CREATE, FAR, "a", "uuid");
        ok(Kind.RENAME, HOME, "a", "shop");
        ok(Kind.ROTATE, HOME, "b", "");
        denied(FAR, "a");
        audit(NODES, listed("shop", "b"));
        ok(Kind.DELETE, FAR, "", "");
        audit(NODES);

        assertThat(verdicts().values()).allMatch(Verdict.Holds.class::isInstance);
    }

    @Test
    void missingDatabaseIsCaught() {
        add(Kind.DELETE, HOME, Outcome.FAIL, "", "", "409 moving");
        audit(NODES);

        assertBroken("lifecycle", "it was created, and is missing");
    }

    @Test
    void duplicateFromARetryIsCaught() {
        ok(Kind.CREATE, FAR, "x", "other");
        audit(NODES, listed("t1", "a"), new Audit.Listed("t1-65538", "other", "t1", "x"));

        assertBroken("lifecycle", "a repeated create returned another database");
        assertBroken("lifecycle", "it exists 2 times");
    }

    @Test
    void databaseOfARefusedCreateIsCaught() {
        history.clear();
        add(Kind.CREATE, HOME, Outcome.FAIL, "", "", "503 nothing was created");
        audit(NODES, listed("t1", "a"));

        assertBroken("lifecycle", "every create was refused");
    }

    @Test
    void databaseThatOneNodeCannotReadIsCaught() {
        audit(List.of(HOME), listed("t1", "a"));

        assertBroken("lifecycle", "it cannot be read at [far-1]");
    }

    @Test
    void lostRenameIsCaught() {
        ok(Kind.RENAME, HOME, "a", "shop");
        audit(NODES, listed("t1", "a"));

        assertBroken("lifecycle", "its label is t1");
    }

    @Test
    void deleteWithAnUnknownOutcomeIsFinalOnceAnAuditHasSeenIt() {
        add(Kind.DELETE, HOME, Outcome.UNKNOWN, "", "", "504");
        audit(NODES);
        assertHolds("lifecycle", "");

        audit(NODES, listed("t1", "a"));
        assertBroken("lifecycle", "it is back");
        assertBroken("revocations", "an old token works after healing");
    }

    @Test
    void unfinishedRecordsAndDifferingListsAreUnsettled() {
        List<Audit.Listed> one = List.of(listed("t1", "a"));

        assertThat(Lifecycle.unsettled(Map.of(HOME, one, FAR, one), Map.of("t1-65537", "active")))
                .isEmpty();
        assertThat(Lifecycle.unsettled(Map.of(HOME, one, FAR, List.of()), Map.of("t2-65538", "deleting")))
                .containsExactly("t2-65538 is deleting", "the nodes list different databases");
    }

    @Test
    void nodeThatHasNotHeardMayAcceptAnOldToken() {
        ok(Kind.ROTATE, HOME, "b", "");
        denied(FAR, "a");
        ok(Kind.READ, FAR, "a", "");

        assertHolds("revocations", "1 uses at nodes that had not heard");
    }

    @Test
    void oldTokenIsCaughtAtANodeThatAcceptedTheNewOne() {
        ok(Kind.ROTATE, HOME, "b", "");
        ok(Kind.READ, FAR, "b", "");
        ok(Kind.READ, FAR, "a", "");

        assertBroken("revocations", "knew to be revoked");
    }

    @Test
    void oldTokenIsCaughtAtANodeThatHadStoppedAcceptingIt() {
        ok(Kind.READ, FAR, "a", "");
        ok(Kind.DELETE, HOME, "", "");
        denied(FAR, "a");
        ok(Kind.READ, FAR, "a", "");

        assertBroken("revocations", "knew to be revoked");
    }

    @Test
    void oldTokenIsCaughtAtANodeThatHasShownTheDeletion() {
        ok(Kind.DELETE, HOME, "", "");
        ok(Kind.SHOW, FAR, "", "");
        ok(Kind.READ, FAR, "a", "");

        assertBroken("revocations", "knew to be revoked");
    }

    @Test
    void oldTokenAfterARestartIsCounted() {
        ok(Kind.DELETE, HOME, "", "");
        ok(Kind.SHOW, FAR, "", "");
        processes.put(FAR, 3L);
        ok(Kind.READ, FAR, "a", "");

        assertHolds("revocations", "1 at nodes that had restarted");
    }

    @Test
    void writeAfterADeletionIsCaughtAtAnyNode() {
        ok(Kind.DELETE, HOME, "", "");
        ok(Kind.WRITE, FAR, "a", "t1:1");

        assertBroken("revocations", "its group serves it after its deletion");
    }

    @Test
    void failoverMayUndoARenameOnlyWithTheMetadataGroup() {
        failOver(true, () -> ok(Kind.RENAME, HOME, "a", "shop"));
        audit(NODES, listed("t1", "a"));
        assertHolds("lifecycle", "");

        loss = new Loss(
                loss.nodes(), false, loss.safeNanos(), loss.cutNanos(), loss.returnedNanos(), Set.of(1), Map.of());
        assertBroken("lifecycle", "its label is t1");
    }

    @Test
    void failoverMayNotUndoADeletion() {
        failOver(true, () -> ok(Kind.DELETE, HOME, "", ""));
        audit(NODES, listed("t1", "a"));

        assertBroken("lifecycle", "it was deleted, and exists");
        assertBroken("revocations", "is current again");
    }

    @Test
    void failoverMayNotUndoARotation() {
        failOver(true, () -> ok(Kind.ROTATE, HOME, "b", ""));
        audit(NODES, listed("t1", "a"));

        assertBroken("revocations", "is current again");
    }

    @Test
    void anotherDatabasesValueIsCaught() {
        ok(Kind.READ, FAR, "a", "", "t12:1");

        assertBroken("isolation", "its token showed t12:1");
    }

    @Test
    void acceptedForgeryIsCaught() {
        ok(Kind.FORGED_READ, FAR, "forged", "");

        assertBroken("isolation", "another database's secret opened it");
    }

    @Test
    void onlyALinearizableReadMustShowAnotherSessionsWrite() {
        ok(Kind.WRITE, HOME, "a", "t1:1");
        ok(Kind.READ, FAR, "a", "");
        assertHolds("durability", "1 acknowledged writes");

        ok(Kind.LINEARIZABLE_READ, FAR, "a", "");
        assertBroken("durability", "an acknowledged write is missing");
    }

    @Test
    void sessionThatMissesItsOwnWriteIsCaught() {
        ok(Kind.WRITE, FAR, "a", "t1:1");
        ok(Kind.READ, FAR, "a", "t1:1");

        assertBroken("durability", "an acknowledged write is missing");
    }

    @Test
    void failoverMayLoseOnlyTheLostRegionsLatestWrites() {
        ok(Kind.WRITE, HOME, "a", "t1:1");
        failOver(false, () -> {
            ok(Kind.WRITE, HOME, "a", "t1:2");
            ok(Kind.READ, HOME, "a", "t1:2", "t1:1", "t1:2");
            ok(Kind.WRITE, FAR, "a", "t1:3");
        });
        ok(Kind.LINEARIZABLE_READ, HOME, "a", "", "t1:1", "t1:3");
        assertHolds("durability", "the failover lost 1");

        ok(Kind.LINEARIZABLE_READ, HOME, "a", "", "t1:1");
        assertBroken("durability", "t1:3");
    }

    @Test
    void appliedRefusalIsCaught() {
        add(Kind.WRITE, HOME, Outcome.FAIL, "a", "t1:1", "TRYAGAIN");
        ok(Kind.READ, FAR, "a", "", "t1:1");

        assertBroken("durability", "a refused write was applied");
    }

    @Test
    void duplicateValueIsCaught() {
        add(Kind.WRITE, HOME, Outcome.UNKNOWN, "a", "t1:1", "UNKNOWN");
        ok(Kind.READ, FAR, "a", "", "t1:1", "t1:1");

        assertBroken("durability", "applied twice");
    }

    @Test
    void readsInDifferentOrdersAreCaught() {
        ok(Kind.WRITE, HOME, "a", "t1:1");
        ok(Kind.WRITE, HOME, "a", "t1:2");
        ok(Kind.READ, HOME, "a", "", "t1:1", "t1:2");
        ok(Kind.READ, FAR, "a", "", "t1:2");

        assertBroken("durability", "two reads disagree");
    }

    @Test
    void internalErrorIsCaught() {
        add(Kind.ROTATE, HOME, Outcome.UNKNOWN, "", "", "500 internal error");

        assertBroken("statuses", "500 internal error");
    }

    @Test
    void digestsMustAgreeWhileSomeDatabaseSleeps() {
        assertThat(TenantChecks.digests(List.of(), 6, 1)).isInstanceOf(Verdict.Holds.class);
        assertThat(TenantChecks.digests(List.of(), 6, 0)).isInstanceOf(Verdict.Undecided.class);
        assertThat(TenantChecks.digests(List.of("far-1 differs"), 3, 1)).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void runWithoutAMoveOrAWakeFails() {
        List.of(Kind.RENAME, Kind.ROTATE, Kind.WRITE, Kind.DELETE).forEach(kind -> ok(kind, HOME, "a", ""));
        denied(FAR, "a");

        assertThat(TenantChecks.coverage(history, 1, 1).isBroken()).isFalse();
        assertThat(TenantChecks.coverage(history, 0, 1).isBroken()).isTrue();
        assertThat(TenantChecks.coverage(history, 1, 0).isBroken()).isTrue();
    }

    @Test
    void fileOfADeletedDatabaseIsCaughtUnlessItsReplicaWasSetAside(@TempDir Path data) throws IOException {
        Files.createFile(Files.createDirectories(data.resolve("store/lost/old")).resolve("db-65537-1f"));
        Files.createFile(
                Files.createDirectories(data.resolve("store/groups/g/sleeping")).resolve("db-65538-2e"));

        Files.createFile(data.resolve("store/groups/g/sleeping/db-0-3d"));

        assertThat(SleepFiles.check(List.of(data), Set.of(65_538)).isBroken()).isFalse();
        assertThat(SleepFiles.check(List.of(data), Set.of(65_537)).isBroken()).isTrue();
    }
}
