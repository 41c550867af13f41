// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.database.AuxiliaryLimits;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnerships;

/** What the parts of one group share: its accounts, and the state that says which databases it serves. */
public final class PartContext {
    /** The group's keyspace. */
    public interface Host {
        int featureLevel();

        void chargeWork(long units);

        StoredRows rows();

        /** Follows a change of a database's key ownership or restore lock. */
        void servingChanged(int database);
    }

    private final Host host;
    private final MemoryAccount memory;
    private final EntryBudget budget;
    private final Effects effects;
    private final KeyOwnerships ownerships;
    private final RestoreLocks restoreLocks;
    private final OpenDatabases databases;
    private final LeaderEpochs leaderEpochs;
    private final KeyListeners listeners = new KeyListeners();

    public PartContext(Host host, MemoryAccount memory, EntryBudget budget, Effects effects) {
        this.host = host;
        this.memory = memory;
        this.budget = budget;
        this.effects = effects;
        this.ownerships = new KeyOwnerships(memory, host::servingChanged);
        this.restoreLocks = new RestoreLocks(host::servingChanged);
        this.leaderEpochs = new LeaderEpochs(host::featureLevel);
        this.databases = new OpenDatabases(memory);
    }

    public int featureLevel() {
        return host.featureLevel();
    }

    /** Charges work units to the running command. */
    public void chargeWork(long units) {
        host.chargeWork(units);
    }

    public StoredRows rows() {
        return host.rows();
    }

    public MemoryAccount memory() {
        return memory;
    }

    public EntryBudget budget() {
        return budget;
    }

    public Effects effects() {
        return effects;
    }

    public KeyOwnerships ownerships() {
        return ownerships;
    }

    public RestoreLocks restoreLocks() {
        return restoreLocks;
    }

    /** The managed databases that are open or dropped here; only {@link DatabaseSteps} changes them. */
    public OpenDatabases databases() {
        return databases;
    }

    public LeaderEpochs leaderEpochs() {
        return leaderEpochs;
    }

    public KeyListeners listeners() {
        return listeners;
    }

    /** Whether this is a database's main group, whose hidden keys are the valid ones. */
    public boolean isMain(int database) {
        KeyOwnership partial = ownerships.partial(database);
        return partial == null || partial.isMain();
    }

    /** Whether this is a database's main group, and no backup is being restored into it. */
    public boolean servesRows(int database) {
        return isMain(database) && !restoreLocks.isHeld(database);
    }

    AuxiliaryLimits limitsOf(int database) {
        DatabaseCopy copy = DatabaseIds.isCreated(database) ? databases.find(database) : null;
        return copy == null ? AuxiliaryLimits.NONE : AuxiliaryLimits.of(copy.memoryBytesMax());
    }
}
