// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.part.RegionQuorum;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A decoded log entry whose format, checksum and section framing have been verified.
 *
 * @param epochMillis the group time, as set by the leader
 * @param seed the source of all randomness in the entry
 * @param sections in order; they hold slices of the entry's array
 */
public record EntryReader(long epochMillis, long seed, List<Section> sections) {
    /**
     * Decodes an entry. Throws CorruptEntryException if it is malformed, and NewerVersionException if a newer version
     * wrote it.
     */
    public static EntryReader open(Bytes entry) {
        if (entry.length() < EntryWriter.BODY_AT) {
            throw new CorruptEntryException("log entry is too short: " + entry.length() + " bytes");
        }
        int format = entry.at(0);
        if (format != EntryWriter.FORMAT) {
            throw NewerVersionException.unknown("an entry of format " + format);
        }
        try {
            ByteReader in = new ByteReader(entry);
            in.take(EntryWriter.CRC_AT);
            int expected = in.i32();
            int actual = EntryWriter.checksum(entry.array(), entry.offset(), entry.offset() + entry.length());
            if (actual != expected) {
                throw new CorruptEntryException("a log entry's checksum is wrong");
            }
            return read(in);
        } catch (CorruptEntryException | NewerVersionException specific) {
            throw specific;
        } catch (CorruptBytesException corrupt) {
            throw new CorruptEntryException("corrupt log entry: " + corrupt.getMessage());
        }
    }

    private static EntryReader read(ByteReader in) {
        long epochMillis = in.i64();
        long seed = in.i64();
        List<Section> sections = new ArrayList<>();
        while (in.remaining() > 0) {
            sections.add(section(in.u8(), in));
        }
        if (sections.isEmpty()) {
            throw new CorruptEntryException("log entry has no sections");
        }
        return new EntryReader(epochMillis, seed, sections);
    }

    static Section section(int kind, ByteReader in) {
        return switch (kind) {
            case EntryWriter.WRITES -> writes(in);
            case EntryWriter.EXPIRE -> new Section.Expire(expiryLimit(in));
            case EntryWriter.EXPIRE_IN -> expireIn(in);
            case EntryWriter.WAKE -> new Section.Wake(database(in));
            case EntryWriter.EPOCH -> new Section.Epoch(in.varint());
            case EntryWriter.DISK_FULL -> new Section.DiskFull();
            case EntryWriter.GENESIS -> new Section.Genesis(in.i64(), in.i64());
            case EntryWriter.LEGACY -> new Section.Legacy(in.u8() == 1);
            case EntryWriter.BUDGET -> {
                long bytes = in.varint();
                if (bytes < 0) {
                    throw new CorruptEntryException("invalid memory budget of " + bytes + " bytes");
                }
                yield new Section.Budget(bytes);
            }
            case EntryWriter.AGREED_CLOCK -> {
                long aheadMillis = in.varint();
                if (aheadMillis < 0) {
                    throw new CorruptEntryException("the agreed wall clock is ahead of group time");
                }
                yield new Section.ClockOffset(aheadMillis);
            }
            case EntryWriter.LEVEL -> {
                long level = in.varint();
                if (level < 1 || level > Integer.MAX_VALUE) {
                    throw new CorruptEntryException("invalid feature level " + level);
                }
                yield new Section.FeatureLevel((int) level, in.bytes().toString());
            }
            case EntryWriter.DATABASE_BUDGET -> {
                int database = database(in);
                long bytes = in.varint();
                if (bytes < 0) {
                    throw new CorruptEntryException("invalid memory budget of " + bytes + " bytes");
                }
                yield new Section.DatabaseBudget(database, bytes, in.varint());
            }
            case EntryWriter.OVERDRAWN -> new Section.Overdrawn(database(in));
            case EntryWriter.ALL_OVERDRAWN -> new Section.Overdrawn(Section.Overdrawn.ALL);
            case EntryWriter.METADATA -> new Section.Metadata(in.varint(), in.bytes());
            case EntryWriter.EVICTING -> new Section.Evicting(database(in));
            case EntryWriter.RESERVE -> new Section.Reserve(database(in));
            case EntryWriter.ALL_RESERVE -> new Section.Reserve(Section.Overdrawn.ALL);
            case EntryWriter.SCRIPT_LIMIT -> new Section.ScriptLimit(database(in), in.varint(), in.u8() == 1);
            case EntryWriter.HIDDEN_LIMIT -> new Section.HiddenLimit(database(in), in.varint());
            case EntryWriter.HEAP_LIMIT -> new Section.HeapLimit(in.varint());
            case EntryWriter.QUORUM_CHANGE ->
                new Section.QuorumChange(
                        in.bytes().toString(), in.varint(), RegionQuorum.readMembers(in), in.u8() == 1);
            case EntryWriter.LOAD_LIMIT -> new Section.LoadLimit(database(in), in.varint());
            case EntryWriter.OVERDRAFT_LIMIT -> new Section.OverdraftLimit(database(in), in.varint());
            case EntryWriter.MEMORY_CEILING -> new Section.MemoryCeiling(database(in), in.varint());
            case EntryWriter.ALL_MEMORY_CEILING -> new Section.MemoryCeiling(Section.Overdrawn.ALL, in.varint());
            case EntryWriter.UNREADABLE ->
                new Section.Unreadable((int) in.varint(), ValueVersion.readFrom(in), in.u8() != 0);
            case EntryWriter.LOSE_VALUES ->
                new Section.LoseValues(Stream.generate(() -> ValueVersion.readFrom(in))
                        .limit(in.count())
                        .toList());
            case EntryWriter.EVICT -> evict(in);
            default -> throw NewerVersionException.unknown("a section of kind " + kind);
        };
    }

    private static int expiryLimit(ByteReader in) {
        long limit = in.varint();
        if (limit < 0 || limit > Integer.MAX_VALUE) {
            throw new CorruptEntryException("invalid expiry limit of " + limit + " keys");
        }
        return (int) limit;
    }

    private static Section expireIn(ByteReader in) {
        int limit = expiryLimit(in);
        List<Integer> databases = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            databases.add(database(in));
        }
        return new Section.ExpireIn(limit, databases);
    }

    private static Section evict(ByteReader in) {
        int database = database(in);
        int number = in.u8();
        if (number >= GroupKeys.NUMBERS) {
            throw new CorruptEntryException("invalid numbered database " + number);
        }
        long chosenAt = in.varint();
        int count = in.count();
        List<Bytes> keys = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            keys.add(in.bytes());
        }
        return new Section.Evict(database, number, chosenAt, keys);
    }

    private static int database(ByteReader in) {
        long database = in.varint();
        if (database < 0 || database >= GroupKeys.DATABASES_MAX) {
            throw new CorruptEntryException("invalid database id " + database);
        }
        return (int) database;
    }

    private static Section writes(ByteReader in) {
        long origin = in.i64();
        long sequence = in.varint();
        long ackedBelow = in.varint();
        int items = in.count();
        Bytes bytes = in.bytes();
        if (origin == 0 || sequence <= 0 || ackedBelow < 0) {
            throw new CorruptEntryException("invalid batch sequence " + sequence + " from origin " + origin);
        }
        if (items > bytes.length()) {
            throw new CorruptEntryException(items + " items cannot fit into " + bytes.length() + " bytes");
        }
        return new Section.Writes(origin, sequence, ackedBelow, items, bytes);
    }
}
