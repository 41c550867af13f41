// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultScheduler;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.queue.check.Arrival;
import io.meridian.chaos.queue.check.Incident;
import io.meridian.chaos.queue.check.Kind;
import io.meridian.chaos.queue.check.Publish;
import io.meridian.chaos.queue.check.QueueAudit;
import io.meridian.chaos.queue.check.QueueChecks;
import io.meridian.chaos.queue.check.QueueProgress;
import io.meridian.chaos.queue.check.Requests;
import io.meridian.chaos.queue.check.Restore;
import io.meridian.chaos.queue.check.StepResult;
import io.meridian.chaos.tenants.ManagementClient;
import io.meridian.chaos.workload.Loops;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The phases of a run, in the order of the methods. Each throws {@link RecoveryException} if it is stuck. */
public final class QueueWorkload implements AutoCloseable {
    private static final List<String> SCHEDULES = List.of(Kind.TICK.label(1), Kind.TICK.label(2));
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(90);
    private static final long MOVE_PAUSE_MILLIS = 12_000;

    /** Wider gaps than usual, so that much of the time is not near a fault, and a duplicate then is a violation. */
    private static final Duration GAP_MIN = Duration.ofSeconds(2);

    private static final Duration GAP_MAX = Duration.ofSeconds(12);

    /** The clients publish about this many messages in four seconds. */
    private static final int STRETCH = 130;

    private final ProcessCluster cluster;
    private final long seed;
    private final Random random;
    private final Consumer<String> log;
    private final QueueEvents events = new QueueEvents();
    private final AtomicInteger numbers = new AtomicInteger();
    private final long startMillis = System.currentTimeMillis();
    private final Loops clients;
    private final Loops mover;
    private final QueueAdmin admin;
    private final QueueClient client;
    private final QueueAuditor auditor;
    private final JsonNode keys;
    private final Receiver receiver;
    private @Nullable WorkflowHost workflows;

    /** Configures a cluster that has not been started: the management API, backups, and only loopback destinations. */
    public static ManagementClient configure(ProcessCluster cluster, Path folder) throws IOException {
        Path backups = Files.createDirectories(folder.resolve("backups")).toAbsolutePath();
        return new ManagementClient(cluster.addConsoles(ManagementClient.SETTINGS + """
            backup: {folder: "%s"}
            queue: {destinations: {allow: "127.0.0.1, no-public"}}
            """.formatted(backups)));
    }

    /**
     * Creates the database in a cluster that is ready, and starts the receiver.
     *
     * @param options further fields of the request that creates the database
     */
    public QueueWorkload(
            ProcessCluster cluster, ManagementClient api, Map<String, ?> options, long seed, Consumer<String> log)
            throws IOException {
        this.cluster = cluster;
        this.seed = seed;
        this.random = new Random(seed);
        this.log = log;
        this.clients = new Loops(random);
        this.mover = new Loops(random);
        this.admin = new QueueAdmin(cluster, api, options, events, log);
        this.client = new QueueClient(cluster, admin.token());
        this.auditor = new QueueAuditor(client);
        this.keys = client.require("GET", "/v2/keys");
        this.receiver = new Receiver(events, keys.path("current").asText());
    }

    /** Adds workflows to the load, or logs why this machine cannot run them. */
    public void hostWorkflows(Path root, Path folder) throws IOException {
        Optional<String> obstacle = WorkflowHost.obstacle(root);
        if (obstacle.isPresent()) {
            log.accept("leaving out workflows: " + obstacle.get());
            return;
        }
        workflows = new WorkflowHost(root, client, keys, events, folder.resolve("workflow.log"));
    }

    /** Multiplies the clients' pauses. Call it before {@link #start}. */
    public void slowDown(int factor) {
        clients.slowDown(factor);
    }

    /** Starts the schedules and the clients. */
    public void start() {
        for (String label : SCHEDULES) {
            Map<String, String> headers = Map.of(
                    "Upstash-Cron",
                    "@every " + Kind.TICK_MILLIS / 1_000 + "s",
                    "Upstash-Schedule-Id",
                    label,
                    "Upstash-Retry-Delay",
                    "200");
            var _ = client.require("POST", "/v2/schedules/" + receiver.urlOf(label), headers, Requests.bodyOf(label));
        }
        startClients();
    }

    /** Starts the load, and does what must duplicate nothing: a leadership transfer, a graceful restart and a move. */
    public void operateGracefully() {
        start();
        for (Runnable operation :
                List.<Runnable>of(admin::transferLeadership, admin::restartLeaderGracefully, admin::move)) {
            awaitMore(Arrival.class, STRETCH);
            operation.run();
        }
        // Leaves the last operation out of the first fault's tolerance.
        awaitMore(Arrival.class, STRETCH);
    }

    /** Injects faults while the database keeps moving, and heals them. */
    public Verdict injectFaults(List<Fault> faults, Duration duration) throws InterruptedException {
        List<Fault> recorded = faults.stream()
                .<Fault>map(fault -> new RecordedFault(fault, events))
                .toList();
        FaultScheduler scheduler = new FaultScheduler(
                cluster, admin.roles(), recorded, new FaultScheduler.Settings(seed, GAP_MIN, GAP_MAX), log);
        mover.repeat(MOVE_PAUSE_MILLIS, () -> {
            if (!scheduler.injected().isEmpty()) {
                admin.move();
            }
        });
        scheduler.run(
                duration,
                recorded.stream()
                        .filter(fault -> fault.name().equals(FaultTable.FIRST.name()))
                        .toList(),
                new CountDownLatch(1));
        if (events.all(Incident.class).stream()
                        .filter(incident -> incident.type() == Incident.Type.MOVE)
                        .count()
                < 2) {
            // In a short run no move may have fallen among the faults. This one meets their leases and elections.
            mover.stop();
            admin.move();
        }
        mover.stop();
        log.accept("healed; " + admin.awaitLeader() + " leads");
        return Verdict.of(scheduler.recoveryFailures(), scheduler.injected().size() + " were injected and healed");
    }

    /**
     * Backs the database up under load, drains and audits it, and restores it with requests in flight. The restored
     * queue takes messages and loses its leader while it is paused. Then it is resumed, drained and audited.
     */
    public void backUpAndRestore() throws InterruptedException {
        // However long the backup takes, it then has messages that are known to be waiting.
        setFifoPaused(true);
        awaitMore(Publish.class, STRETCH);
        long backupStartMillis = System.currentTimeMillis();
        String backup = admin.backUp();
        long backupEndMillis = System.currentTimeMillis();
        setFifoPaused(false);
        awaitMore(Publish.class, STRETCH / 4);
        drain(startMillis);

        startClients();
        awaitMore(Arrival.class, STRETCH / 4);
        clients.stop();
        admin.restore(backup);
        long restoreEndMillis = System.currentTimeMillis();
        boolean wasPaused = auditor.isPaused();
        setFifoPaused(false);
        startClients();
        awaitMore(Publish.class, STRETCH / 2);
        admin.killLeader();
        awaitMore(Publish.class, STRETCH / 4);
        wasPaused &= auditor.isPaused();

        log.accept("resuming");
        long resumeMillis = System.currentTimeMillis();
        var _ = client.require("POST", "/v2/meridian/resume");
        events.add(new Restore(backupStartMillis, backupEndMillis, restoreEndMillis, resumeMillis, wasPaused));
        events.ended(Incident.Type.RESTORE, backup, backupStartMillis);
        awaitMore(Publish.class, STRETCH);
        drain(restoreEndMillis);
    }

    /** Requires that all phases have finished. */
    public Map<String, Verdict> check() {
        Map<String, Verdict> verdicts = new LinkedHashMap<>(QueueChecks.of(events.history(), workflows != null));
        verdicts.put("digests", admin.verify());
        return verdicts;
    }

    /** For a run without these phases: lets the caller restart a node gracefully, between stretches of deliveries. */
    public void whileRestarting(String node, Runnable restart) {
        awaitMore(Arrival.class, STRETCH / 4);
        long restartMillis = System.currentTimeMillis();
        restart.run();
        events.ended(Incident.Type.RESTART, node, restartMillis);
        awaitMore(Arrival.class, STRETCH / 4);
    }

    /** Tells the checks of a fault that the caller has injected, and has just healed. */
    public void recordFault(Incident.Type type, String description, long sinceMillis) {
        events.ended(type, description, sinceMillis);
    }

    /** The kinds of work that have not been both started and completed since then. */
    public List<String> stalledSince(long sinceMillis) {
        return QueueProgress.stalled(events, sinceMillis, workflows != null);
    }

    /** Ends a run without a restore: delivers some more, drains the queue, and checks the history. */
    public Map<String, Verdict> drainAndCheck() throws InterruptedException {
        awaitMore(Arrival.class, STRETCH);
        drain(startMillis);
        Map<String, Verdict> verdicts = new LinkedHashMap<>(QueueChecks.withoutRestore(
                events.all(Publish.class),
                events.arrivals(),
                events.all(StepResult.class),
                events.all(Incident.class),
                events.all(QueueAudit.class).getFirst(),
                workflows != null));
        verdicts.put("digests", admin.verify());
        return verdicts;
    }

    /** Stops all threads, saves the history, and reports whether a thread has failed. */
    public Verdict finish(Path history) throws IOException, InterruptedException {
        clients.stop();
        mover.stop();
        events.write(history);
        return Verdict.of(
                Stream.concat(clients.failures().stream(), mover.failures().stream())
                        .toList(),
                "no client failed");
    }

    private void startClients() {
        repeat(150, publisher -> publisher.publish(Kind.PLAIN));
        repeat(400, publisher -> publisher.publish(Kind.SLOW));
        repeat(300, publisher -> publisher.publish(Kind.DELAYED));
        repeat(1_500, publisher -> publisher.publish(Kind.FAILING));
        repeat(1_500, publisher -> publisher.publish(Kind.INVALID));
        repeat(500, publisher -> publisher.publish(Kind.FIFO));
        repeat(500, publisher -> publisher.publish(Kind.FIFO));
        repeat(700, Publisher::publishRepeatedly);
        repeat(300, Publisher::publishInTransaction);
        // On average both stay below their limits, so that the backlogs drain.
        repeat(1_500, publisher -> publisher.publishBatch(Kind.PARALLEL, 8, "parallelism=" + Kind.PARALLELISM));
        repeat(
                11_000,
                publisher -> publisher.publishBatch(
                        Kind.THROTTLED,
                        6 * Kind.RATE,
                        "rate=" + Kind.RATE + ", period=" + Kind.RATE_PERIOD_MILLIS / 1_000 + "s"));
        WorkflowHost host = workflows;
        if (host != null) {
            repeat(1_000, publisher -> publisher.startWorkflow(host.url()));
        }
    }

    private void repeat(long pauseMillis, Consumer<Publisher> step) {
        Publisher publisher = new Publisher(client, receiver, events, numbers, new Random(random.nextLong()));
        clients.repeat(pauseMillis, () -> step.accept(publisher));
    }

    private void setFifoPaused(boolean isPaused) {
        var _ = client.require("POST", "/v2/queues/fifo/" + (isPaused ? "pause" : "resume"));
    }

    private void drain(long sinceMillis) throws InterruptedException {
        clients.stop();
        SCHEDULES.forEach(label -> client.require("DELETE", "/v2/schedules/" + label));
        log.accept("draining");
        events.add(auditor.audit(sinceMillis));
        log.accept("drained");
    }

    private void awaitMore(Class<? extends Record> type, int count) {
        int target = events.all(type).size() + count;
        if (!Await.holdsWithin(PROGRESS_TIMEOUT, () -> events.all(type).size() >= target)) {
            throw new RecoveryException("fewer than %d events of the type %s within %s, without any fault"
                    .formatted(count, type.getSimpleName(), PROGRESS_TIMEOUT));
        }
    }

    @Override
    public void close() throws IOException {
        receiver.close();
        if (workflows != null) {
            workflows.close();
        }
    }
}
