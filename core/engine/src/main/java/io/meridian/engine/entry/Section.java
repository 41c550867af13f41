// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.part.RegionQuorum;
import java.util.List;

/** A part of a log entry that is applied as one step. */
public sealed interface Section {
    /**
     * The writes of one batch.
     *
     * @param origin the batch's sender
     * @param sequence the batch's number
     * @param ackedBelow the lowest sequence whose replies the origin still awaits
     * @param items the number of encoded items
     * @param bytes the items as {@link CommandCodec} encodes them; a slice of the entry
     */
    record Writes(long origin, long sequence, long ackedBelow, int items, Bytes bytes) implements Section {}

    /**
     * The entry's memory budget, which is the leader's free memory. 0 rejects Redis' denyoom commands in this entry.
     */
    record Budget(long bytes) implements Section {}

    /**
     * The memory budget of one database, which replaces {@link Budget} for it.
     *
     * @param notEvictedMax how many bytes of the keys named for eviction earlier in the entry may remain; beyond
     *     that the budget is 0
     */
    record DatabaseBudget(int database, long bytes, long notEvictedMax) implements Section {}

    /**
     * Marks a database as far over its memory limit, so that only writes that remove data run in this entry.
     *
     * <p>Otherwise commands that Redis allows when memory is full, such as XREADGROUP and RENAME, could grow it without
     * bound.
     *
     * @param database {@link #ALL} if the leader's node as a whole is far over its limit
     */
    record Overdrawn(int database) implements Section {
        public static final int ALL = -1;
    }

    /**
     * How large a database's hidden keys can become before it is {@link Overdrawn}. It is a size rather than the room
     * left, so that it also covers what the entries in flight add. Needs feature level 3.
     */
    record HiddenLimit(int database, long bytes) implements Section {}

    /**
     * Lowers the overdraft of a database's scripts and transactions, which share these bytes, so that they leave memory
     * for other databases. Needs feature level 4, which rolls back one that exceeds it.
     */
    record OverdraftLimit(int database, long bytes) implements Section {}

    /**
     * Bounds the heap that the entry holds at once: growth, saved keys, Lua memory, cold values, replies and change
     * records. Their own limits add up to more than a small heap. Needs feature level 5.
     */
    record HeapLimit(long bytes) implements Section {}

    /** Bounds the values that each item of a database may use, because they may be cold. Needs feature level 4. */
    record LoadLimit(int database, long bytes) implements Section {}

    /**
     * Makes a database, or {@link Overdrawn#ALL}, full and {@link Overdrawn} if it is larger than this when the entry
     * begins. The leader cannot know what the entries in flight allocate. It follows the entry's budgets. Needs feature
     * level 4.
     */
    record MemoryCeiling(int database, long bytes) implements Section {}

    /**
     * Says that the leader refuses writes for lack of disk space. Keys still expire and may be deleted, so change feeds
     * are suspended. It precedes the entry's other sections. Needs feature level 3.
     */
    record DiskFull() implements Section {}

    /**
     * Fails the entry's commands that need this value, from one of its items on. Replicas append it to an entry that
     * none of them could apply otherwise. It follows all other sections. Needs feature level 5.
     *
     * @param item counts the entry's commands and transactions from 1
     * @param isLost whether the entry ends by giving the value up, as {@link LoseValues} does
     */
    record Unreadable(int item, ValueVersion value, boolean isLost) implements Section {}

    /**
     * Gives up values that no replica can read. Their keys stay, and fail each command that needs the value. Keys that
     * have changed since are ignored. Needs feature level 5.
     */
    record LoseValues(List<ValueVersion> values) implements Section {
        public LoseValues {
            values = List.copyOf(values);
        }
    }

    /** Marks a database as having evictable keys, so a script's overdraft can be recovered. Needs feature level 2. */
    record Evicting(int database) implements Section {}

    /**
     * Lets scripts with short arguments exceed the memory limit although their database is {@link Overdrawn}, so that
     * they can still drain a queue. The leader adds it until the database has used up a fixed reserve of memory. Needs
     * feature level 2.
     *
     * @param database a database id, or {@link Overdrawn#ALL}
     */
    record Reserve(int database) implements Section {}

    /**
     * Evicts the keys that the leader chose from its own access statistics.
     *
     * @param chosenAt the group's version when they were chosen; keys that changed later are kept
     * @param keys slices of the entry; keys that no longer exist are ignored
     */
    record Evict(int database, int number, long chosenAt, List<Bytes> keys) implements Section {
        public Evict {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Limits one database's work in this entry. Needs feature level 3.
     *
     * @param steps the step limit of one script; 0 for the database's default
     * @param isOverdrawn whether the database has no time left, so that only its fast commands run
     */
    record ScriptLimit(int database, long steps, boolean isOverdrawn) implements Section {}

    /** Removes at most {@code limit} keys and hash fields that have expired by the entry's time. */
    record Expire(int limit) implements Section {}

    /**
     * Like {@link Expire}, in these databases only, so that no other one wakes. Needs feature level 3.
     *
     * @param databases in the order in which they are visited
     */
    record ExpireIn(int limit, List<Integer> databases) implements Section {
        public ExpireIn {
            databases = List.copyOf(databases);
        }
    }

    /**
     * Announces writes to a database, so that a replica on which it sleeps can wake it before they arrive. It changes
     * no replicated state. Needs feature level 3.
     */
    record Wake(int database) implements Section {}

    /**
     * Sets the offset between group time and the agreed wall clock.
     *
     * @param aheadMillis how far group time is ahead
     */
    record ClockOffset(long aheadMillis) implements Section {}

    /**
     * Raises the group's feature level; a lower level is ignored.
     *
     * @param introducedIn the release to name in the error if a replica does not support the level
     */
    record FeatureLevel(int level, String introducedIn) implements Section {}

    /**
     * Starts an entry that was migrated from the log of release 8ceb6ca; its writes keep that release's semantics.
     *
     * @param isFull whether the leader's memory was full, so that denyoom commands were rejected
     */
    record Legacy(boolean isFull) implements Section {}

    /**
     * Records that the group has been failed over, which raises the leader epoch of all its topics. It precedes the new
     * epoch's writes; a repetition is ignored. Needs feature level 3.
     *
     * @param number see {@link Replica#epoch}
     */
    record Epoch(long number) implements Section {}

    /**
     * Opens, begins to close or removes a {@link RegionQuorum}. Needs feature level 5.
     *
     * @param expectedVersion the version of the quorum that it replaces; 0 for none. If that is wrong, it is ignored
     * @param members empty to remove the quorum
     */
    record QuorumChange(String region, long expectedVersion, List<String> members, boolean isClosing)
            implements Section {
        public QuorumChange {
            members = List.copyOf(members);
        }
    }

    /** Stores a version of the cluster metadata; ignored unless it is newer than the current one. */
    record Metadata(long version, Bytes bytes) implements Section {}

    /**
     * Initializes the group, as its first section or the first after a restore; later ones are ignored.
     *
     * @param seed the seed of the key hash
     * @param incarnation distinguishes this group from an earlier one with the same name, whose session tokens are
     *     meaningless here
     */
    record Genesis(long seed, long incarnation) implements Section {}
}
