// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.part.RegionQuorum;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/**
 * Encodes log entries, one at a time. Not thread-safe.
 *
 * <pre>
 * entry   = format:u8 crc:i32 epochMillis:i64 seed:i64 section+     crc = CRC32C of the format and of what follows crc
 * section = 0 origin:i64 sequence:varint ackedBelow:varint items:varint length:varint item*
 *         | 1 limit:varint                                          remove expired keys
 *         | 2 seed:i64 incarnation:i64                              genesis: initialize the group
 *         | 3 bytes:varint                                          the entry's memory budget
 *         | 4 aheadMillis:varint                                    the offset from the agreed wall clock
 *         | 5 level:varint version:bytes                            a feature level and its release
 *         | 6 database:varint bytes:varint notEvictedMax:varint     one database's memory budget
 *         | 7 database:varint number:u8 chosenAt:varint
 *             count:varint key:bytes*                               evict keys
 *         | 8 database:varint                                       a database is far over its memory limit
 *         | 9                                                       all databases are
 *         | 10 version:varint document:bytes                        the cluster metadata
 *         | 11 database:varint                                      a database can evict keys
 *         | 12 database:varint                                      an overdrawn database is within its reserve
 *         | 13                                                      all databases are
 *         | 14 limit:varint count:varint database:varint*           remove expired keys of these databases
 *         | 15 database:varint                                      writes to a database will follow
 *         | 16 number:varint                                        the group has been failed over
 *         | 17                                                      the disk is full
 *         | 20 database:varint steps:varint overdrawn:u8          a database's step limit
 *         | 21 database:varint bytes:varint                         the limit of a database's hidden keys
 *         | 22 database:varint bytes:varint                         the limit of a database's overdraft
 *         | 23 database:varint bytes:varint                         the size above which a database is overdrawn
 *         | 24 bytes:varint                                         the same for all databases together
 *         | 25 database:varint bytes:varint                         the limit of the values that an item uses
 *         | 26 bytes:varint                                         the limit of the heap that the entry holds
 *         | 27 region:bytes expectedVersion:varint count:varint
 *              member:bytes* closing:u8                             a region's quorum
 *         | 40 item:varint value lost:u8                            a value is unreadable in this entry
 *         | 41 count:varint value*                                  values are lost
 *         | 127 full:u8                                             the entry was migrated, see LegacyEntries
 * value   = database:varint number:u8 key:bytes version:varint
 * </pre>
 */
public final class EntryWriter {
    static final int FORMAT = 1;
    static final int LEGACY = 127;
    static final int WRITES = 0;
    static final int EXPIRE = 1;
    static final int GENESIS = 2;
    static final int BUDGET = 3;
    static final int AGREED_CLOCK = 4;
    static final int LEVEL = 5;
    static final int DATABASE_BUDGET = 6;
    static final int EVICT = 7;
    static final int OVERDRAWN = 8;
    static final int ALL_OVERDRAWN = 9;
    static final int METADATA = 10;
    static final int EVICTING = 11;
    static final int RESERVE = 12;
    static final int ALL_RESERVE = 13;
    static final int EXPIRE_IN = 14;
    static final int WAKE = 15;
    static final int EPOCH = 16;
    static final int DISK_FULL = 17;
    static final int SCRIPT_LIMIT = 20;
    static final int HIDDEN_LIMIT = 21;
    static final int OVERDRAFT_LIMIT = 22;
    static final int MEMORY_CEILING = 23;
    static final int ALL_MEMORY_CEILING = 24;
    static final int LOAD_LIMIT = 25;
    static final int HEAP_LIMIT = 26;
    static final int QUORUM_CHANGE = 27;
    static final int UNREADABLE = 40;
    static final int LOSE_VALUES = 41;

    /** The offset of the checksum, which covers the format byte and everything from BODY_AT on. */
    static final int CRC_AT = 1;

    static final int BODY_AT = 5;
    static final int SECTIONS_AT = BODY_AT + 16;

    private final ByteWriter out = new ByteWriter(4096);

    /** Starts an entry with its time and seed, discarding any unfinished entry. */
    public void begin(long epochMillis, long seed) {
        out.clear();
        out.u8(FORMAT);
        out.i32(0);
        out.i64(epochMillis);
        out.i64(seed);
    }

    /** Appends a batch's writes; its reads are not logged. */
    public void add(CommandBatch batch) {
        ByteWriter items = batch.bytes();
        beginWrites(batch.origin(), batch.sequence(), batch.ackedBelow(), batch.writes());
        out.bytes(items.array(), 0, items.length());
    }

    /**
     * Appends a batch's writes to an entry whose {@link Section.Budget} is 0, without the values of commands that will
     * be rejected with OOM.
     *
     * @param isFull whether the database with this id is out of memory
     */
    public void addRefused(CommandBatch batch, CommandTable commands, IntPredicate isFull) {
        ByteWriter items = new ByteWriter(256);
        CommandCodec.writeRefused(
                items, Bytes.of(batch.bytes().array(), 0, batch.bytes().length()), commands, isFull);
        beginWrites(batch.origin(), batch.sequence(), batch.ackedBelow(), batch.writes());
        out.bytes(items.array(), 0, items.length());
    }

    private void beginWrites(long origin, long sequence, long ackedBelow, int items) {
        out.u8(WRITES);
        out.i64(origin);
        out.varint(sequence);
        out.varint(ackedBelow);
        out.varint(items);
    }

    public void add(Section section) {
        switch (section) {
            case Section.Writes writes -> {
                beginWrites(writes.origin(), writes.sequence(), writes.ackedBelow(), writes.items());
                out.bytes(writes.bytes());
            }
            case Section.Expire expire -> {
                out.u8(EXPIRE);
                out.varint(expire.limit());
            }
            case Section.ExpireIn expire -> {
                out.u8(EXPIRE_IN);
                out.varint(expire.limit());
                out.varint(expire.databases().size());
                expire.databases().forEach(out::varint);
            }
            case Section.Wake wake -> {
                out.u8(WAKE);
                out.varint(wake.database());
            }
            case Section.Epoch epoch -> {
                out.u8(EPOCH);
                out.varint(epoch.number());
            }
            case Section.DiskFull _ -> out.u8(DISK_FULL);
            case Section.Genesis genesis -> {
                out.u8(GENESIS);
                out.i64(genesis.seed());
                out.i64(genesis.incarnation());
            }
            case Section.Legacy legacy -> {
                out.u8(LEGACY);
                out.u8(legacy.isFull() ? 1 : 0);
            }
            case Section.Budget budget -> {
                out.u8(BUDGET);
                out.varint(budget.bytes());
            }
            case Section.DatabaseBudget budget -> {
                out.u8(DATABASE_BUDGET);
                out.varint(budget.database());
                out.varint(budget.bytes());
                out.varint(budget.notEvictedMax());
            }
            case Section.Overdrawn all when all.database() == Section.Overdrawn.ALL -> out.u8(ALL_OVERDRAWN);
            case Section.Overdrawn one -> {
                out.u8(OVERDRAWN);
                out.varint(one.database());
            }
            case Section.Reserve all when all.database() == Section.Overdrawn.ALL -> out.u8(ALL_RESERVE);
            case Section.Reserve one -> {
                out.u8(RESERVE);
                out.varint(one.database());
            }
            case Section.ScriptLimit limit -> {
                out.u8(SCRIPT_LIMIT);
                out.varint(limit.database());
                out.varint(limit.steps());
                out.u8(limit.isOverdrawn() ? 1 : 0);
            }
            case Section.HiddenLimit limit -> {
                out.u8(HIDDEN_LIMIT);
                out.varint(limit.database());
                out.varint(limit.bytes());
            }
            case Section.HeapLimit limit -> {
                out.u8(HEAP_LIMIT);
                out.varint(limit.bytes());
            }
            case Section.QuorumChange change -> {
                out.u8(QUORUM_CHANGE);
                out.bytes(Bytes.of(change.region()));
                out.varint(change.expectedVersion());
                RegionQuorum.writeMembers(change.members(), out);
                out.u8(change.isClosing() ? 1 : 0);
            }
            case Section.LoadLimit limit -> {
                out.u8(LOAD_LIMIT);
                out.varint(limit.database());
                out.varint(limit.bytes());
            }
            case Section.OverdraftLimit limit -> {
                out.u8(OVERDRAFT_LIMIT);
                out.varint(limit.database());
                out.varint(limit.bytes());
            }
            case Section.MemoryCeiling all
            when all.database() == Section.Overdrawn.ALL -> {
                out.u8(ALL_MEMORY_CEILING);
                out.varint(all.bytes());
            }
            case Section.MemoryCeiling one -> {
                out.u8(MEMORY_CEILING);
                out.varint(one.database());
                out.varint(one.bytes());
            }
            case Section.Unreadable unreadable -> {
                out.u8(UNREADABLE);
                out.varint(unreadable.item());
                unreadable.value().writeTo(out);
                out.u8(unreadable.isLost() ? 1 : 0);
            }
            case Section.LoseValues lost -> {
                out.u8(LOSE_VALUES);
                out.varint(lost.values().size());
                lost.values().forEach(value -> value.writeTo(out));
            }
            case Section.Evicting evicting -> {
                out.u8(EVICTING);
                out.varint(evicting.database());
            }
            case Section.Evict evict -> {
                out.u8(EVICT);
                out.varint(evict.database());
                out.u8(evict.number());
                out.varint(evict.chosenAt());
                out.varint(evict.keys().size());
                evict.keys().forEach(out::bytes);
            }
            case Section.ClockOffset agreedClock -> {
                out.u8(AGREED_CLOCK);
                out.varint(agreedClock.aheadMillis());
            }
            case Section.Metadata metadata -> {
                out.u8(METADATA);
                out.varint(metadata.version());
                out.bytes(metadata.bytes());
            }
            case Section.FeatureLevel level -> {
                out.u8(LEVEL);
                out.varint(level.level());
                out.bytes(Bytes.of(level.introducedIn()));
            }
        }
    }

    /** Returns a finished entry with one more section. */
    public static Bytes amended(Bytes entry, Section section) {
        EntryWriter writer = new EntryWriter();
        writer.out.raw(entry.array(), entry.offset(), entry.length());
        writer.add(section);
        return writer.finish();
    }

    /** Returns the entry in its own array; throws IllegalStateException if it has no sections. */
    public Bytes finish() {
        if (out.length() == SECTIONS_AT) {
            throw new IllegalStateException("log entry has no sections");
        }
        out.i32At(CRC_AT, checksum(out.array(), 0, out.length()));
        return Bytes.of(out.toArray());
    }

    static int checksum(byte[] array, int start, int end) {
        CRC32C crc = new CRC32C();
        crc.update(array, start, CRC_AT);
        crc.update(array, start + BODY_AT, end - start - BODY_AT);
        return (int) crc.getValue();
    }
}
