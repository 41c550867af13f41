// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DueHeap;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.ResidentRows;
import io.meridian.engine.value.StringValue;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of one database in a group, with sums that follow every change. It is due at its earliest expiry. */
final class DatabaseKeys extends DueHeap.Item implements NumberedKeys.Owner {
    final int id;

    /** By number; null for a numbered database without a table, and for all while the database is asleep. */
    final @Nullable NumberedKeys[] numbered = new @Nullable NumberedKeys[NumberedKeys.TABLES];

    private final Databases all;

    /** Whether these are the keys of a backup that is being restored. They never expire, sleep, move or get evicted. */
    boolean isStaged;

    /** The number of keys, including expired ones. */
    long size;

    /** The heap bytes of the keys and values, whether or not they are in memory. */
    long bytes;

    /** The earliest alarm among the hidden keys, whether or not the group serves them. */
    long firstAlarm = Alarms.NEVER;

    // The remaining fields differ between replicas.

    /** Null while the database is asleep, or has no hidden keys. */
    @Nullable
    ResidentRows rows;

    /** The position among the resident databases. */
    int listedAt;

    /** Set while the database is asleep. */
    volatile @Nullable SleepingKeys stub;

    /** The file that holds exactly these keys: set while the database is asleep, and afterwards until it changes. */
    volatile @Nullable SleepingKeys file;

    /** Increases before or with every change of the keys, and when they leave memory. */
    long changes;

    /** When a command last used the keys, by the node's clock. Readers write it concurrently. */
    long usedMillis;

    /** Whether the keys have come from another group, and no command has used them since. */
    boolean isUnused;

    /** Whether a restore has locked these keys, and will replace them unless it fails. */
    volatile boolean isBeingReplaced;

    /** The size up to which the database may sleep; 0 if it may not. */
    long sleepBytesMax;

    /** The part of {@link #bytes} that is in memory, if the database may sleep; otherwise 0. */
    long sleepableBytes;

    /** Whether its setting and the group's feature level let its values go cold. */
    boolean isColdEnabled;

    /** The sums of {@link NumberedKeys#cold}; 0 while the database is asleep. */
    long eligibleBytes;

    long coldBytes;

    /** The eligible bytes that are in memory, if they may go cold and the database may not sleep; otherwise 0. */
    long spillableBytes;

    DatabaseKeys(int id, Databases all) {
        this.id = id;
        this.all = all;
    }

    void use(long nowMillis) {
        // Write only on change, so that the cache line stays shared between CPUs.
        if (usedMillis != nowMillis) {
            usedMillis = nowMillis;
            isUnused = false;
        }
    }

    @Override
    public int id() {
        return id;
    }

    int idOrStagingId() {
        return isStaged ? DatabaseIds.stagingOf(id) : id;
    }

    @Override
    public void hiddenChanged(Bytes key, @Nullable Object before, @Nullable Object after) {
        all.hidden.changed(this, key, before, after);
    }

    @Override
    public void markChanged() {
        changes++;
        SleepingKeys outdated = file;
        if (outdated != null) {
            file = null;
            all.residency.released(outdated, false);
        }
    }

    @Override
    public void count(long moreKeys, long moreBytes) {
        markChanged();
        size += moreKeys;
        bytes += moreBytes;
        all.count(moreKeys, moreBytes);
        if (isStaged) {
            all.stagedBytes += moreBytes;
        } else if (sleepBytesMax > 0) {
            all.residency.recount(this);
        }
    }

    @Override
    public void countCold(long moreEligibleBytes, long moreColdBytes) {
        if (moreEligibleBytes != 0 || moreColdBytes != 0) {
            eligibleBytes += moreEligibleBytes;
            coldBytes += moreColdBytes;
            all.cold.countCold(moreColdBytes);
            all.residency.recount(this);
        }
    }

    /** Puts a table, or none, in the place of a numbered database. */
    void setTable(int number, @Nullable NumberedKeys keys) {
        NumberedKeys old = numbered[number];
        numbered[number] = keys;
        if (old != null) {
            countCold(-old.cold.eligibleBytes(), -old.cold.coldBytes());
        }
        if (keys != null) {
            countCold(keys.cold.eligibleBytes(), keys.cold.coldBytes());
        }
    }

    /** Cold values that writes bring back must be able to leave again, even after the setting is turned off. */
    private boolean mayGoCold() {
        return isColdEnabled || coldBytes > 0;
    }

    /** A wake needs memory for all values, and a sleeping database's file would hide lost values from reports. */
    boolean mustStayAwake() {
        return mayGoCold() && (!all.cold.storage().maySleepWith(eligibleBytes) || hasLostValues());
    }

    /** Whether any of its cold values is in one of these files. */
    boolean hasValuesIn(Predicate<Long> files) {
        return Arrays.stream(numbered)
                .anyMatch(keys ->
                        keys != null && keys.cold.liveBytes().keySet().stream().anyMatch(files));
    }

    boolean hasLostValues() {
        for (NumberedKeys keys : numbered) {
            if (keys != null && keys.cold.liveBytes().containsKey(ColdRecord.LOST.file())) {
                return true;
            }
        }
        return false;
    }

    void recountSpillable(boolean maySleep) {
        long now = mayGoCold() && !maySleep ? eligibleBytes - coldBytes : 0;
        all.cold.countSpillable(now - spillableBytes);
        spillableBytes = now;
    }

    @Override
    public void reschedule() {
        if (isStaged) {
            return;
        }
        long first = KeyspaceView.NEVER;
        for (NumberedKeys keys : numbered) {
            first = keys == null ? first : Math.min(first, keys.firstExpiry());
        }
        all.expiring.schedule(this, first);
    }

    /** The number of hidden keys, asleep or not. */
    long hiddenSize() {
        SleepingKeys asleep = stub;
        NumberedKeys hidden = numbered[HiddenKeyspace.NUMBER];
        return asleep != null
                ? asleep.countsOf(HiddenKeyspace.NUMBER).size()
                : hidden == null ? 0 : hidden.table.size();
    }

    /** The heap bytes of the hidden keys, asleep or not. */
    long hiddenBytes() {
        SleepingKeys asleep = stub;
        NumberedKeys hidden = numbered[HiddenKeyspace.NUMBER];
        return asleep != null
                ? asleep.countsOf(HiddenKeyspace.NUMBER).bytes()
                : hidden == null ? 0 : hidden.memoryBytes();
    }

    /** A copy of the value of {@link HiddenKeyspace#SECRETS}, asleep or not; empty if there is none. */
    Bytes secrets() {
        SleepingKeys asleep = stub;
        if (asleep != null) {
            return asleep.hidden().secrets();
        }
        NumberedKeys hidden = numbered[HiddenKeyspace.NUMBER];
        Object slot = hidden == null ? null : hidden.find(HiddenKeyspace.SECRETS);
        return slot == null
                ? Bytes.EMPTY
                : ((StringValue) Slot.value(slot)).peek().copy();
    }

    /** Whether the sums equal those of the tables, of which a sleeping database has none; for assertions. */
    boolean hasExactSums() {
        if (stub != null) {
            return hasNoTable() && coldBytes == 0;
        }
        long tableKeys = 0;
        long tableBytes = 0;
        long tableColdBytes = 0;
        for (NumberedKeys keys : numbered) {
            if (keys != null) {
                tableKeys += keys.table.size();
                tableBytes += keys.memoryBytes();
                tableColdBytes += keys.cold.coldBytes();
            }
        }
        return tableKeys == size && tableBytes == bytes && tableColdBytes == coldBytes;
    }

    boolean hasNoTable() {
        for (NumberedKeys keys : numbered) {
            if (keys != null) {
                return false;
            }
        }
        return true;
    }
}
