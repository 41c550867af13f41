// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import io.meridian.failpoint.Failpoint;
import io.meridian.proto.DatabaseRecord;
import io.meridian.queue.dispatch.DispatchStats;
import io.meridian.router.quota.Quotas;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dispatcher with deleted and sleeping databases, hanging receivers, and no memory or disk space. */
@Tag("long")
class DispatchLimitsIT {
    private static final String NODE = "us-1";

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with(QueueFixture.SETTINGS));

    private final LocalCluster cluster = CLUSTER.get();
    private final Tenants tenants = new Tenants(cluster);
    private final Store store = cluster.node(NODE).store();
    private final DispatchStats stats = cluster.node(NODE).queue().deliveries().stats();
    private final List<Backlog> backlogs = new ArrayList<>();

    private static DatabaseRecord.Builder draft() {
        return Tenants.draft("jobs-" + UUID.randomUUID(), "us");
    }

    private Backlog newBacklog(DatabaseRecord.Builder draft) {
        backlogs.add(new Backlog(cluster, tenants.create(NODE, draft)));
        return backlogs.getLast();
    }

    private ManagementClient.Answer publish(Backlog backlog, String body, String... headers) {
        return QueueClient.of(cluster, NODE, backlog.tenant())
                .post("/v2/publish/" + backlog.receiver().url("/"), body, headers);
    }

    @AfterEach
    void deleteDatabases() {
        for (Backlog backlog : backlogs) {
            tenants.find(NODE, backlog.tenant().uuid())
                    .ifPresent(record -> tenants.on(NODE).delete(record.getUuid()));
        }
        Await.until("no request is left", () -> stats.inFlight() == 0);
        backlogs.forEach(Backlog::close);
    }

    @Test
    void deletionAbortsTheRequestsAndSendsNoMore() {
        Backlog backlog = newBacklog(draft());
        backlog.publish(NODE, 50, 5);
        backlog.receiver().await(5);
        long abandoned = stats.abandonedLeases();

        tenants.on(NODE).delete(backlog.tenant().uuid());

        Await.until("the requests are aborted", () -> stats.inFlight() == 0);
        assertThat(stats.abandonedLeases()).isEqualTo(abandoned);
        assertThat(backlog.receiver().requests()).hasSize(5);
    }

    @Test
    void proposerOutlastsItsAttemptNumbers() throws Exception {
        Backlog backlog = newBacklog(draft());
        backlog.publish(NODE, 1, 1);
        InternalProposer proposer = cluster.node(NODE).router().newProposer();
        Field attempt = InternalProposer.class.getDeclaredField("attempt");
        attempt.setAccessible(true);
        attempt.setInt(proposer, Integer.MAX_VALUE - 1);

        for (int i = 0; i < 3; i++) {
            Args line = QueueCommands.lineOf(new Publish(List.of()), QueueLimits.INITIAL);
            assertThat(proposer.run(
                                    backlog.awaitLeader().replica().group(),
                                    backlog.tenant().id(),
                                    line)
                            .reply())
                    .isInstanceOf(Reply.Bulk.class);
        }
        assertThat(attempt.getInt(proposer)).isPositive();
    }

    @Test
    void ticksWaitWhileTheBudgetIsUsedUp() {
        Backlog backlog = newBacklog(draft());
        backlog.respondToAll();
        QueueClient client = QueueClient.of(cluster, NODE, backlog.tenant());
        Quotas quotas = cluster.node(NODE).router().quotas();
        String id = client.post("/v2/schedules/" + backlog.receiver().url("/"), "", "Upstash-Cron", "@every 1s")
                .json()
                .get("scheduleId")
                .asText();

        Await.until("a tick is held back", () -> {
            // Repeatedly, because the node's own check of the budgets may lift it.
            quotas.throttle(backlog.tenant().id(), 1_000);
            return client.get("/v2/schedules/" + id).body().contains("monthly budget");
        });
        int sent = backlog.receiver().requests().size();
        quotas.throttle(backlog.tenant().id(), 0);

        backlog.receiver().await(sent + 2);
    }

    @Test
    void cancelAbortsAHangingRequest() {
        Backlog backlog = newBacklog(draft());
        String id = publish(backlog, "hangs").ok().get("messageId").asText();
        backlog.receiver().await(1);

        QueueClient.of(cluster, NODE, backlog.tenant())
                .delete("/v2/messages/" + id)
                .ok();

        backlog.awaitUnfinished(0);
        assertThat(stats.inFlight()).isZero();
    }

    /** A Sync that its dispatcher has given up on may still be applied, after the dispatcher has gone idle. */
    @Test
    void claimOfWhichTheDispatcherNeverHeardIsReturned() throws Exception {
        Backlog backlog = newBacklog(draft());
        backlog.publish(NODE, 1, 1);
        long number = Message.numberOf(backlog.receiver().await(1).getFirst().header("Upstash-Message-Id"));
        long holder = backlog.read(
                queue -> queue.messages().find(number).orElseThrow().progress().holder());
        backlog.finishWithDuplicates();
        MessageSpec spec = MessageSpec.of(Target.of(backlog.receiver().url("/")), Bytes.of("unheard"));
        List<Args> lines = Stream.<QueueOperation<?>>of(
                        new Publish(List.of(new Publication(spec, 0, 0, Optional.empty()))),
                        new Sync(holder, 1, List.of(), Optional.empty(), 1, true))
                .map(operation -> QueueCommands.lineOf(operation, QueueLimits.INITIAL))
                .toList();

        cluster.node(NODE)
                .router()
                .newProposer()
                .run(backlog.awaitLeader().replica().group(), backlog.tenant().id(), lines);

        assertThat(backlog.receiver().await(2).getLast().body()).isEqualTo("unheard");
    }

    @Test
    void databaseSleepsWhileItsMessagesWaitAndWakesBeforeTheyAreDue() {
        DatabaseRecord.Builder draft = draft();
        draft.getLimitsBuilder().setSleepAfterMillis(3_000);
        Backlog backlog = newBacklog(draft);
        Tenant tenant = backlog.tenant();
        backlog.respondToAll();
        long syncs = stats.syncs();

        publish(backlog, "x".repeat(20_000), "Upstash-Delay", "1d").ok();
        publish(backlog, "soon", "Upstash-Delay", "15s").ok();

        Await.until("the database sleeps", () -> store.isAsleep(tenant.id()));
        Await.until("the database wakes", () -> !store.isAsleep(tenant.id()));
        assertThat(stats.syncs()).as("the writes while messages only waited").isEqualTo(syncs);
        assertThat(backlog.receiver().await(1).getFirst().body()).isEqualTo("soon");
        Await.until("the database sleeps again", () -> store.isAsleep(tenant.id()));
    }

    @Test
    void hangingReceiversOfManyDatabasesStarveNoOther() {
        int hanging = 24;
        for (int i = 0; i < hanging; i++) {
            Backlog backlog = newBacklog(draft());
            backlog.publish(NODE, 100, 200);
            backlog.publish(NODE, 100, 200);
        }
        backlogs.forEach(backlog -> backlog.receiver().await(8));
        Await.until("half of the node's requests hang", () -> stats.inFlight() >= 2_048);

        Backlog healthy = newBacklog(draft());
        healthy.publish(NODE, 100, 200);

        healthy.finishWithDuplicates();
        assertThat(stats.inFlight()).isLessThanOrEqualTo(2_048 + 8 * hanging);
    }

    @Test
    void rateLimitHoldsAtTheReceiver() {
        Backlog backlog = newBacklog(draft());
        Queue<Long> arrivalNanos = new ConcurrentLinkedQueue<>();
        backlog.receiver().respond(_ -> {
            arrivalNanos.add(System.nanoTime());
            return 200;
        });
        long startNanos = System.nanoTime();

        for (int i = 0; i < 20; i++) {
            publish(backlog, "", "Upstash-Flow-Control-Key", "k", "Upstash-Flow-Control-Value", "rate=5,period=1s")
                    .ok();
        }

        backlog.awaitUnfinished(0);
        List<Long> arrivals = arrivalNanos.stream().sorted().toList();
        assertThat(arrivals).hasSize(20);
        for (int i = 0; i < arrivals.size(); i++) {
            // A lower bound, which a slow machine cannot break. The group's clock may run slightly fast.
            long window = i / 5;
            assertThat(arrivals.get(i) - startNanos).isGreaterThanOrEqualTo(window * 940_000_000L);
        }
    }

    @Test
    void fullDatabaseDeliversEachMessageOnce() {
        DatabaseRecord.Builder draft = draft();
        draft.getLimitsBuilder().setMemoryBytes(1 << 20);
        Backlog backlog = newBacklog(draft);
        int accepted = 0;
        while (publish(backlog, accepted + "x".repeat(20_000)).status() == 200) {
            accepted++;
        }
        assertThat(accepted).isBetween(10, 100);

        backlog.respondToAll();

        backlog.awaitUnfinished(0);
        assertThat(backlog.receiver().requests())
                .extracting(Receiver.Request::body)
                .hasSize(accepted)
                .doesNotHaveDuplicates();
    }

    @Test
    void lowDiskTakesReportsButNoNewClaims() {
        Backlog backlog = newBacklog(draft());
        backlog.publish(NODE, 20, 5);
        backlog.receiver().await(5);
        store.failpoints().arm(Failpoint.DISK_LOW);
        try {
            awaitRefusal(backlog);

            backlog.respondToAll();

            backlog.awaitUnfinished(15);
            assertThat(backlog.receiver().requests()).hasSize(5);
        } finally {
            store.failpoints().disarm(Failpoint.DISK_LOW);
        }
        backlog.finishWithDuplicates();
    }

    @Test
    void resultsOutlastAnExhaustedDiskAndTheirLease() {
        Backlog backlog = newBacklog(draft());
        backlog.publish(NODE, 1, 2);
        backlog.receiver().await(1);
        backlog.publish(NODE, 5, 2);
        backlog.receiver().await(2);
        long returned = stats.attempts(Attempt.Outcome.RETURNED);
        store.failpoints().arm(Failpoint.DISK_EXHAUSTED);
        try {
            awaitRefusal(backlog);

            backlog.respond(1);

            Await.until("the lease has ended", () -> stats.attempts(Attempt.Outcome.RETURNED) > returned);
            assertThat(backlog.receiver().requests()).hasSize(2);
        } finally {
            store.failpoints().disarm(Failpoint.DISK_EXHAUSTED);
        }
        backlog.finishWithDuplicates("1");
    }

    private void awaitRefusal(Backlog backlog) {
        QueueClient client = QueueClient.of(cluster, NODE, backlog.tenant());
        Await.until(
                "writes are refused",
                () -> client.post("/v2/keys/rotate", "").body().contains("no space left"));
    }
}
