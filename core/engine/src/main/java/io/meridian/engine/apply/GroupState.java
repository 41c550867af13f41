// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.eviction.AccessClock;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.RemovalCounts;
import io.meridian.engine.eviction.Victims;
import io.meridian.engine.keyspace.ActiveExpiry;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.Databases;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.NumberedKeyspace;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.Parts;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.query.ReadContext;
import io.meridian.engine.topic.GroupTopics;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A group's replicated state machine on one replica; it changes only by applying log entries in order.
 *
 * <p>It has no lock of its own: the applier holds the group's exclusive lock, and readers hold its shared lock.
 */
public final class GroupState {
    /**
     * How long another node may still return a key after it has expired here. After that the key counts as expired
     * everywhere, even without a log entry that confirms it.
     */
    public static final long EXPIRY_GRACE_MILLIS = 500;

    private final CommandTable commands;
    private GroupKeys keys;
    private Items items;
    private DedupTable recentReplies = new DedupTable();
    private boolean isInitialized;
    private long seed;
    private long incarnation;
    private long appliedIndex;
    private long epochMillis;
    private boolean isApplying;
    // The open snapshot, digest or database cursor, if any.
    private @Nullable Object openCursor;

    /** Creates an empty state, which stays empty until the group's genesis entry is applied. */
    public GroupState(CommandTable commands) {
        this.commands = commands;
        this.keys = new GroupKeys(0, commands.parts());
        this.keys.featureLevel(FeatureLevels.BASE);
        this.items = new Items(commands, keys);
    }

    /** Creates an initialized group without a log, for tests and tools. */
    public static GroupState initialized(CommandTable commands, long seed, long incarnation) {
        GroupState state = new GroupState(commands);
        state.genesis(seed, incarnation);
        return state;
    }

    /** The same, at a given feature level. */
    public static GroupState initialized(CommandTable commands, long seed, long incarnation, int featureLevel) {
        GroupState state = initialized(commands, seed, incarnation);
        state.keys.featureLevel(featureLevel);
        return state;
    }

    /** The command table that entries are applied with. */
    public CommandTable commands() {
        return commands;
    }

    /** Whether a genesis entry was applied, in this group or in the one whose backup it was restored from. */
    public boolean isInitialized() {
        return isInitialized;
    }

    /** The id that distinguishes this group from an earlier one with the same name; 0 before its genesis entry. */
    public long incarnation() {
        return incarnation;
    }

    /** The number of the last {@link Section.Epoch}; 0 if there was none since the genesis entry. */
    public long epoch() {
        return keys.context().leaderEpochs().groupEpoch();
    }

    /**
     * Turns a state restored from a backup into the start of a new group, by dropping everything but the old group's
     * data. The next genesis entry assigns the new incarnation. Calling it again changes nothing.
     */
    public void resetForRestore() {
        keys.core().metadata().replace(MetadataDocument.NONE);
        keys.core().regionQuorums().clear();
        // A second call must not roll back an ownership that was contested after the first.
        if (incarnation != 0) {
            keys.context().ownerships().rollBackMoves();
        }
        incarnation = 0;
    }

    /** After {@link #resetForRestore}: see {@link KeyOwnership#contestedBy}. It wakes the database. */
    public void contestAfterRestore(int database, String group, List<String> contenders) {
        var _ = changeKeyspace(database, keyspace -> keyspace.moveSteps().contest(group, contenders));
    }

    /**
     * Changes a database's hidden keys in a restored state that no other thread uses. It wakes the database, and passes
     * the lock of any restore into it. Replicas that make the same calls reach the same state.
     */
    public <T> T changeRestored(int database, Function<HiddenKeyspace, T> change) {
        return changeKeyspace(database, keyspace -> change.apply(keyspace.hiddenKeys()));
    }

    /** After {@link #resetForRestore}: see {@link Parts#afterRestore} and {@link #changeRestored}. */
    public boolean adaptRestored(int database) {
        boolean isLoading = keys.context().restoreLocks().of(database).stage() == RestoreLock.Stage.LOADING;
        TablePart.Restore restore = isLoading ? TablePart.Restore.GROUP_WITH_SOME_ROWS : TablePart.Restore.GROUP;
        return changeRestored(database, hidden -> keys.parts().afterRestore(hidden, restore));
    }

    /** Gives up a value of a restored state, as {@link Section.LoseValues} would. */
    public void loseRestored(ValueVersion value) {
        keys.lose(value);
    }

    private <T> T changeKeyspace(int database, Function<NumberedKeyspace, T> change) {
        keys.beginEntry();
        keys.beginItem(database);
        keys.residency().enter(database, true);
        keys.suspendsExpiry(true);
        try {
            return change.apply(NumberedKeyspace.forMutation(keys, database, 0, epochMillis, appliedIndex));
        } finally {
            keys.suspendsExpiry(false);
            keys.residency().leave();
            keys.endEntry(epochMillis);
        }
    }

    /** The group's feature level; nothing in its log so far needs a higher one. */
    public int featureLevel() {
        return keys.featureLevel();
    }

    /** The cluster metadata, if this is the metadata group. */
    public MetadataDocument metadata() {
        return keys.core().metadata().document();
    }

    /** An immutable map of each database's user changes, by database id. Needs the exclusive lock. */
    public Map<Integer, AclUsers> users() {
        return keys.core().users().immutableCopy();
    }

    /** An immutable map of the group's key ownership for each database that has moved, by database id. */
    public Map<Integer, KeyOwnership> ownerships() {
        return keys.context().ownerships().all();
    }

    /** See {@link GroupKeys#size(int)}. */
    public long size(int database) {
        return keys.size(database);
    }

    /** See {@link OutboundKeys#begin}; needs the shared lock. */
    public OutboundKeys beginOutboundKeys(int database, Layout from, Layout to, String target) {
        return OutboundKeys.begin(keys, database, from, to, target);
    }

    /** The index of the last completely applied entry; initially 0. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** The group time of the last entry, which is a lower bound for the next entry's. */
    public long epochMillis() {
        return epochMillis;
    }

    /** How far group time is ahead of the agreed wall clock. */
    public long aheadMillis() {
        return keys.aheadMillis();
    }

    /**
     * Creates a view for one query under the shared lock; throws if the numbered database is out of range.
     *
     * @param nowMillis the group time. It is raised to the last entry's time, because writes may already have seen
     *     keys expire by then
     */
    public NumberedView view(int database, int number, long nowMillis, long seed) {
        long now = Math.max(nowMillis, epochMillis);
        return NumberedView.forQuery(keys, database, number, now, epochMillis, seed)
                .settledByClock(now - EXPIRY_GRACE_MILLIS)
                .withAccessStats();
    }

    /**
     * Creates a view in which only a log entry confirms an expiry, however old: a write from before the expiry may
     * still be in flight and keep the key alive.
     */
    public NumberedView strictView(int database, int number, long nowMillis, long seed) {
        return NumberedView.forQuery(keys, database, number, Math.max(nowMillis, epochMillis), epochMillis, seed)
                .withAccessStats();
    }

    /** Creates a view for a short query, which fetches the time lazily or not at all. */
    public NumberedView view(int database, int number, ReadContext context) {
        return view(database, number, context, epochMillis);
    }

    /** The same, with the time of an earlier entry as the one that confirms expiry. */
    public NumberedView view(int database, int number, ReadContext context, long entryMillis) {
        return NumberedView.forQuery(keys, database, number, entryMillis, context)
                .withAccessStats();
    }

    /** Creates a keyspace for one mutation outside any entry, for command tests. */
    public Keyspace keyspace(int database, int number, EntryContext at) {
        return NumberedKeyspace.forMutation(keys, database, number, at.epochMillis(), at.seed());
    }

    /** The effects of applied entries, for this node's clients. */
    public Effects effects() {
        return keys.effects();
    }

    /** Sets how readers are admitted during a long command of an entry. */
    public void readers(ReaderGate readers) {
        keys.readers(readers);
    }

    /**
     * Replaces an earlier state of the same group, after a snapshot install. Blocked clients keep waiting and are all
     * notified, because any key may have changed.
     */
    public void replace(GroupState earlier) {
        keys.takeOver(earlier.keys);
    }

    /**
     * When the next resident key or field expires and the leader must propose an Expire; {@link Keyspace#NEVER} if none
     * does.
     */
    public long earliestExpiry() {
        return activeExpiry().nextDueMillis();
    }

    /** The number of keys in all databases. */
    public long size() {
        return keys.size();
    }

    /** The heap bytes of all keys and values; see {@link GroupKeys#memoryBytes}. */
    public long memoryBytes() {
        return keys.memoryBytes();
    }

    /** How much this replica has expired and evicted, including in the states that this one replaced. */
    public RemovalCounts removalCounts() {
        return keys.removalCounts();
    }

    /** See {@link GroupKeys#drainRemovals}. */
    public void drainRemovals(BiConsumer<Integer, RemovalCounts> receiver) {
        keys.drainRemovals(receiver);
    }

    /** The heap bytes of one database's keys and values. */
    public long memoryBytes(int database) {
        return keys.memoryBytes(database);
    }

    /** The bytes that count against a database's limit. */
    public long usedBytes(int database) {
        return keys.usedBytes(database);
    }

    /** The databases that have keys here. */
    public Databases databases() {
        return keys.databases();
    }

    /** The segments that the databases name, and their other figures about topics. */
    public GroupTopics topics() {
        return keys.parts().get(GroupTopics.class);
    }

    /** Every kind of state that the group's databases have besides their clients' keys. */
    public Parts parts() {
        return keys.parts();
    }

    /** Which databases are in memory on this replica. */
    public Residency residency() {
        return keys.residency();
    }

    /** Which values are on this replica's disk. */
    public ColdValues coldValues() {
        return keys.coldValues();
    }

    /** The part of {@link #memoryBytes()} that is on this node's heap. */
    public long residentBytes() {
        return keys.memoryBytes()
                - keys.residency().sleepingBytes()
                - keys.coldValues().coldBytes();
    }

    public ActiveExpiry activeExpiry() {
        return new ActiveExpiry(keys);
    }

    /** This node's clock for LRU and LFU statistics. */
    public AccessClock useClock() {
        return keys.useClock();
    }

    /** See {@link GroupKeys#applyReportedReads}. */
    public void applyReportedReads(long random) {
        keys.applyReportedReads(random);
    }

    /**
     * Refreshes access stamps before they wrap around; see {@link Databases#refreshAccessStamps}. Needs the shared
     * lock.
     */
    public void refreshAccessStamps(int part, int parts) {
        keys.databases().refreshAccessStamps(part, parts);
    }

    /** The current key version; later changes get a higher one. Needs the shared lock. */
    public long version() {
        return keys.version();
    }

    /** Chooses keys for the leader to evict; see {@link GroupKeys#victims}. Needs the shared lock. */
    public Victims victims(int database, EvictionPolicy policy, long bytes, int keysMax, long random) {
        return keys.victims(database, policy, bytes, keysMax, random, epochMillis);
    }

    /**
     * How much memory a recently rejected command of this database needed; 0 if there was none, or if it asked for more
     * than the limit at once.
     */
    public long recentShortfallBytes(int database, long max) {
        return keys.budget().recentShortfallBytes(database, max);
    }

    /** Whether a script or transaction has used more than the free memory in the last few seconds. */
    public boolean wasOverdraftUsedRecently() {
        return keys.budget().wasOverdraftUsedRecently();
    }

    /**
     * Opens an entry, whose bytes must not change until it is applied. Needs no lock.
     *
     * <p>Throws CorruptEntryException for a malformed entry, and IllegalArgumentException unless the index is above the
     * applied index.
     */
    public EntryCursor open(long index, Bytes entry) {
        if (index <= appliedIndex || isApplying) {
            throw new IllegalArgumentException("cannot apply entry " + index + " after entry " + appliedIndex);
        }
        EntryReader reader = EntryReader.open(entry);
        // A leader's clock may have been set back, but group time never goes backwards.
        return new EntryCursor(this, index, Math.max(epochMillis, reader.epochMillis()), reader);
    }

    /** Whether an entry is partly applied; this stays true forever if applying it failed. */
    public boolean isInsideEntry() {
        return isApplying;
    }

    /** Whether a snapshot, digest or database cursor is open. */
    public boolean hasOpenCursor() {
        return openCursor != null;
    }

    /** Whether a snapshot can start: no entry is partly applied, and no other cursor is open. */
    public boolean canBeginSnapshot() {
        return !isApplying && openCursor == null;
    }

    /**
     * Starts a snapshot of the current state; needs the exclusive lock. Throws IllegalStateException unless
     * {@link #canBeginSnapshot}.
     */
    public SnapshotCursor beginSnapshot() {
        checkCanBeginSnapshot();
        ByteWriter header = new ByteWriter(256);
        header.varint(featureLevel());
        header.bytes(Bytes.of(commands.levels().versionOf(featureLevel())));
        header.varint(appliedIndex);
        header.i64(epochMillis);
        header.u8(isInitialized ? 1 : 0);
        header.i64(seed);
        header.i64(incarnation);
        keys.writeTo(header);
        header.varint(keys.size());
        SnapshotCursor cursor = new SnapshotCursor(
                this,
                keys.beginSnapshot(),
                header,
                recentReplies.frozen(),
                keys.parts().frozen());
        openCursor = cursor;
        return cursor;
    }

    /**
     * Starts a digest of one database's keys and auxiliary state, without reading or retaining other databases. It has
     * the same preconditions as a snapshot, but the cursor cannot be used for writing.
     */
    public SnapshotCursor beginDigest(int database) {
        checkCanBeginSnapshot();
        SnapshotCursor cursor = new SnapshotCursor(
                this,
                keys.beginSnapshot(id -> id == database),
                new ByteWriter(0),
                new DedupTable(),
                keys.parts().frozen(database));
        openCursor = cursor;
        return cursor;
    }

    /**
     * Starts iterating over one database's current state. It has the same preconditions as a snapshot, and excludes
     * one.
     */
    public DatabaseCursor beginWalk(int database) {
        checkCanBeginSnapshot();
        DatabaseCursor cursor = new DatabaseCursor(this, database);
        openCursor = cursor;
        return cursor;
    }

    private void checkCanBeginSnapshot() {
        if (!canBeginSnapshot()) {
            throw new IllegalStateException(
                    "cannot start a snapshot " + (isApplying ? "inside an entry" : "while another is running"));
        }
    }

    /**
     * A digest of all replicated state, equal on all replicas at the same applied index. It needs the exclusive lock
     * throughout; {@link SnapshotCursor#digest} lets entries be applied meanwhile.
     */
    public Digest digest() {
        SnapshotCursor all = beginSnapshot();
        Digest.Sum sum = new Digest.Sum();
        boolean more = true;
        while (more) {
            more = all.take(SnapshotCursor.SLICE_BYTES.get());
            all.digest(sum);
        }
        all.close();
        return sum.digest();
    }

    /** Loads a snapshot's header; returns the number of keys that follow. */
    long loadHeader(ByteReader in) {
        int savedLevel = (int) in.varint();
        // Check this first, because the rest may be in a format that this version does not know.
        raiseLevel(savedLevel, in.bytes().toString());
        appliedIndex = in.varint();
        epochMillis = in.i64();
        boolean wasInitialized = in.u8() == 1;
        long savedSeed = in.i64();
        long savedIncarnation = in.i64();
        if (wasInitialized) {
            genesis(savedSeed, savedIncarnation);
        }
        keys.readFrom(in);
        long keyCount = in.varint();
        recentReplies = DedupTable.readFrom(in);
        keys.parts().readFrom(in);
        return keyCount;
    }

    // Compares references, so that closing a cursor twice does not end the next one.
    @SuppressWarnings("ReferenceEquality")
    void closed(Object cursor) {
        if (openCursor == cursor) {
            openCursor = null;
        }
    }

    void begin(long atMillis) {
        assert !isApplying : "an entry begins inside another";
        assert atMillis >= epochMillis : "group time goes back";
        isApplying = true;
        epochMillis = atMillis;
        keys.beginEntry();
    }

    void end(long index) {
        assert isApplying && index > appliedIndex : "an entry ends twice or out of order";
        keys.endEntry(epochMillis);
        items.endEntry();
        assert size() >= 0 && residentBytes() >= 0 : "keys were uncounted twice";
        assert residency().sleepableBytes() >= 0 && coldValues().spillableBytes() >= 0 : "negative freeable bytes";
        appliedIndex = index;
        isApplying = false;
    }

    /**
     * Raises the feature level; throws if this version does not support it and so could not understand later entries.
     */
    void raiseLevel(int to, String introducedIn) {
        if (to > commands.levels().highest()) {
            throw new NewerVersionException(
                    "the group is at level " + to + ", and this version of Meridian knows level "
                            + commands.levels().highest() + ": start " + introducedIn + " or newer");
        }
        if (featureLevel() < FeatureLevels.LEVEL_4 && to >= FeatureLevels.LEVEL_4) {
            // The group may continue from a state before the upgrade. A snapshot's ownerships are loaded later.
            keys.core().users().startTerms(keys.wallSecond(epochMillis));
        }
        keys.featureLevel(Math.max(featureLevel(), to));
    }

    /** The regions' quorums by region name. The map is immutable. */
    public Map<String, RegionQuorum> regionQuorums() {
        return keys.core().regionQuorums().byRegion();
    }

    void storeMetadata(Section.Metadata section) {
        if (section.version() > metadata().version()) {
            keys.core()
                    .metadata()
                    .replace(new MetadataDocument(
                            section.version(), section.bytes().copy()));
        }
    }

    void genesis(long newSeed, long newIncarnation) {
        if (!isInitialized) {
            isInitialized = true;
            seed = newSeed;
            incarnation = newIncarnation;
            int reached = featureLevel();
            GroupKeys earlier = keys;
            keys = new GroupKeys(newSeed, commands.parts());
            keys.takeOver(earlier);
            keys.featureLevel(reached);
            items = new Items(commands, keys);
        } else if (incarnation == 0) {
            // A restored state keeps its seed, because its keys are hashed with it.
            incarnation = newIncarnation;
            raiseEpochs(0);
        }
    }

    void startEpoch(long number) {
        if (number != epoch()) {
            raiseEpochs(number);
        }
    }

    private void raiseEpochs(long groupEpoch) {
        keys.parts().all().forEach(part -> part.groupHistoryChanged(groupEpoch, keys.wallSecond(epochMillis)));
    }

    GroupKeys keys() {
        return keys;
    }

    Items items() {
        return items;
    }

    DedupTable recentReplies() {
        return recentReplies;
    }
}
