// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.doctor.ClockOffsetCheck;
import io.meridian.control.doctor.Doctor;
import io.meridian.control.doctor.FairShareCheck;
import io.meridian.control.doctor.Finding;
import io.meridian.control.doctor.LoadChecks;
import io.meridian.control.doctor.MachineChecks;
import io.meridian.control.doctor.QueueStatuses;
import io.meridian.control.doctor.RecentAudit;
import io.meridian.control.doctor.SeedCheck;
import io.meridian.control.doctor.SegmentCheck;
import io.meridian.control.doctor.TimeCheck;
import io.meridian.management.signin.SignInConfig;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.audit.Audit;
import io.meridian.router.trace.Tracer;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** The audit log, tracer and doctor, which outlive a restart of {@link Serving}. */
public record Observability(Audit audit, Optional<Tracer> tracer, Doctor doctor) {
    /** No auditing or tracing, and an unused doctor. */
    static Observability none(NodeClock clock) {
        return new Observability(Audit.NONE, Optional.empty(), new Doctor("", "", new RecentAudit(""), clock));
    }

    /** Registers the checks that every node has. */
    void addChecks(Serving serving, NodeConfig config, Optional<Certificates> certificates) {
        Store store = serving.store();
        Catalog catalog = serving.router().catalog();
        doctor.reportEdges(serving.router().edges().registry());
        if (config.management().listen().isPresent()) {
            doctor.reportSignInRules(config.management()
                    .api()
                    .signIn()
                    .map(SignInConfig::fingerprint)
                    .orElse("none"));
        }
        doctor.check("the disk", () -> MachineChecks.disk(store));
        doctor.check("disk latency", () -> MachineChecks.syncs(store, config.data()));
        doctor.check("lost writes", () -> MachineChecks.setAside(config.data().resolve(NodeDirectory.STORE)));
        doctor.check("the clock", () -> MachineChecks.clock(store));
        doctor.check("the groups' clocks", () -> ClockOffsetCheck.findings(store));
        doctor.check("memory", () -> MachineChecks.memory(store, catalog.databases()));
        doctor.reportMemory(() -> Stream.of(
                        FairShareCheck.finding(store, catalog),
                        serving.budgetCheck().finding(id -> catalog.find(id).map(Database::name)))
                .flatMap(Optional::stream)
                .toList());
        doctor.check("clients", () -> LoadChecks.commands(serving.router()));
        doctor.check(
                "big keys",
                () -> LoadChecks.bigKeys(
                        store,
                        catalog.databases().stream()
                                .filter(database -> store.memoryBytes(database.id()) > 0)
                                .toList()));
        doctor.check(
                "time budgets",
                () -> TimeCheck.findings(
                        serving.router().quotas().timeBudgets(),
                        serving.router().catalog()));
        doctor.check(
                "regional quorums",
                () -> serving.router().missingQuorum().map(Finding::ofMissingQuorum).stream()
                        .toList());
        doctor.check("queues", () -> QueueStatuses.findings(store, catalog));
        doctor.check("segments", () -> SegmentCheck.findings(store, catalog));
        doctor.check("moves", serving.mover()::findings);
        doctor.check("key placement", serving.health().layoutCheck()::findings);
        doctor.check("the seeds", () -> SeedCheck.findings(config.node(), config.topology(), serving.topology()));
        doctor.check(
                SeedCheck.BOOTSTRAP,
                () -> SeedCheck.bootstrap(
                        config.control(),
                        serving.topology(),
                        serving.metadata().isFixed(),
                        serving.store().clock().instant()));
        doctor.check("incarnations", serving.metadata().incarnations()::findings);
        certificates.ifPresent(own -> doctor.check(
                "the certificate",
                () -> MachineChecks.certificate(Instant.ofEpochMilli(own.expiryMillis()), Certificates.realTime())));
    }
}
