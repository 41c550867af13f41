// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.database.RecordTable;
import io.meridian.engine.pubsub.SubscriberTable;
import io.meridian.engine.usage.StorageLedger;
import java.util.ArrayList;
import java.util.List;

/** The parts that every group has, for the commands that use them. Mechanisms that copy state use {@link Parts}. */
public record CoreParts(
        ScriptsPart scripts,
        UsersPart users,
        IdempotencyPart idempotencyKeys,
        UsagePart usage,
        StorageLedger storage,
        NoncesPart nonces,
        MetadataPart metadata,
        ImportsPart imports,
        SubscriberTable subscribers,
        RecordTable records,
        RegionQuorumsPart regionQuorums) {

    public static CoreParts of(PartContext group) {
        return new CoreParts(
                new ScriptsPart(group),
                new UsersPart(group),
                new IdempotencyPart(group.memory()),
                new UsagePart(),
                new StorageLedger(group.ownerships()),
                new NoncesPart(group),
                new MetadataPart(),
                new ImportsPart(group),
                new SubscriberTable(
                        group.memory()::add,
                        database -> group.limitsOf(database).subscriberBytes()),
                new RecordTable(group.memory()),
                new RegionQuorumsPart());
    }

    /**
     * Lists these parts and the registered ones. The order is that of snapshots, and must not change, because replicas
     * of different versions compare digests.
     */
    public Parts with(List<DatabasePart.Factory> registered, PartContext group) {
        List<DatabasePart> all = new ArrayList<>(List.of(scripts, users, idempotencyKeys, usage));
        registered.forEach(factory -> all.add(factory.create(group)));
        all.addAll(List.of(
                new StoragePart(storage),
                nonces,
                metadata,
                imports,
                LocalPart.of(group.ownerships()),
                LocalPart.of(subscribers),
                LocalPart.of(records),
                new SettingsPart(group.databases()),
                group.restoreLocks(),
                LocalPart.droppedIds(group.databases()),
                group.leaderEpochs(),
                regionQuorums));
        return new Parts(all);
    }
}
