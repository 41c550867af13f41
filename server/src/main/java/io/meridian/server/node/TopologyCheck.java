// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.backup.Backups;
import io.meridian.control.backup.database.DatabaseBackups;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.controller.Discovery;
import io.meridian.control.controller.MetadataClient;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.MoveOperations;
import io.meridian.control.controller.ReplicaOperations;
import io.meridian.control.controller.TopologyOperations;
import io.meridian.control.doctor.Doctor;
import io.meridian.control.doctor.SeedCheck;
import io.meridian.control.doctor.Verifications;
import io.meridian.control.migration.Exports;
import io.meridian.control.move.RecoveryOperations;
import io.meridian.control.operation.GroupOperationRouter;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.control.replay.ReplayOperation;
import io.meridian.control.replay.SurvivingHistory;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Seeding;
import io.meridian.metadata.Topology;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.trace.Tracer;
import io.meridian.server.admin.AdminServer;
import io.meridian.server.admin.Health;
import io.meridian.server.audit.AuditLog;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.schema.MemoryLimit;
import io.meridian.server.info.Version;
import io.meridian.server.metrics.Meters;
import io.meridian.server.tls.Certificates;
import io.meridian.server.trace.OtlpTracer;
import io.meridian.store.Replica;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.StoreException;
import io.meridian.store.files.VoterMismatchException;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a configuration that contradicts the cluster's topology. */
final class TopologyCheck {
    private TopologyCheck() {}

    static void requireCompatible(NodeConfig config, Topology topology) throws StartException {
        RegionId region = topology.node(config.node()).region();
        if (!region.equals(config.region())) {
            throw new StartException(
                    ExitCode.CONFIG,
                    "the cluster has node " + config.node() + " in region " + region + ", not in " + config.region());
        }
        Seeding seeding = topology.seeding();
        for (Database database : config.databases().all()) {
            GroupId first = seeding.firstGroup(database.home(), database.id());
            if (!first.equals(database.placement().group())) {
                throw new StartException(
                        ExitCode.CONFIG,
                        "database '" + database.name() + "' has the initial group " + first + " in this cluster, but "
                                + database.placement().group()
                                + " in the configuration: set its region's 'groups' and its own "
                                + "'group' to the values that the cluster was bootstrapped with");
            }
            if (topology.findGroup(GroupId.parse(topology.layoutOf(database).main()))
                    .isEmpty()) {
                throw new StartException(
                        ExitCode.CONFIG,
                        "database '" + database.name() + "' has its home in " + database.home()
                                + ", which has no group " + first + " in the cluster: run 'bin/meridian admin "
                                + (topology.nodesOf(database.home()).isEmpty() ? "add-region" : "add-group")
                                + " " + database.home() + "' first");
            }
        }
    }
}
