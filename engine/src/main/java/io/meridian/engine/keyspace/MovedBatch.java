// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.ImportProgress;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.StorageByDay;
import io.meridian.engine.usage.TopicUsage;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * The encoding of keys and auxiliary state that move to another group. Each item replaces any earlier copy.
 *
 * <pre>
 * batch = aheadMillis:varint item*                     how far its times are ahead of the agreed wall clock
 * item  = 0 number:u8 key:bytes                        a deleted key
 *       | 1 number:u8 key:bytes expiry:i64 value       see ValueTypes
 *       | 2 scripts | 3 users | 4 usage                as in a snapshot
 *       | 5 idempotency keys                           as in a snapshot, but added to the existing ones
 *       | 20 nonces                                    as in a snapshot
 *       | 6 bringsUsers:u8 copy                        the record of a managed database; see DatabaseCopy
 *       | 21 extras of the preceding usage             as in a snapshot
 *       | 22 storage history                           see StorageByDay
 *       | 23 usage of the queue                        see QueueUsage
 *       | 24 usage of the topics                       see TopicUsage
 *       | 25 nonces                                    as in a snapshot, but added to the existing ones
 *       | 26 the last import                           see ImportProgress
 *       | 27 epoch:i64 nonces                          like 25, from a group that stays the main one
 *       | 28 users                                   a copy, which replaces only an earlier one
 * </pre>
 */
final class MovedBatch {
    static final int DELETED = 0;
    static final int KEY = 1;
    static final int SCRIPTS = 2;
    static final int USERS = 3;
    static final int USAGE = 4;
    static final int IDEMPOTENCY_KEYS = 5;
    static final int NONCES = 20;
    static final int USAGE_EXTRAS = 21;
    static final int STORAGE = 22;
    static final int QUEUE_USAGE = 23;
    static final int TOPIC_USAGE = 24;
    static final int MORE_NONCES = 25;
    static final int IMPORT = 26;
    static final int MAIN_NONCES = 27;
    static final int COPY_OF_USERS = 28;
    static final int RECORD = 6;

    /** Later expiries are unreachable, and are not shifted by the clock offset. */
    private static final long EXPIRY_MAX = Long.MAX_VALUE / 2;

    private MovedBatch() {}

    /** Writes the key in a slot. */
    static void write(ByteWriter out, int number, Object slot) {
        boolean isDeleted = slot instanceof KeyEntry entry && entry.isAbsent();
        out.u8(isDeleted ? DELETED : KEY);
        out.u8(number);
        out.bytes(Slot.key(slot));
        if (!isDeleted) {
            out.i64(Slot.expiry(slot));
            ValueTypes.write(out, Slot.value(slot));
        }
    }

    /** Applies a batch to a group; throws CorruptBytesException if the chunks are malformed. */
    static void apply(
            List<Bytes> chunks, GroupKeys keys, int database, long version, ValueTypes types, long nowMillis) {
        Queue<Bytes> left = new ArrayDeque<>(chunks);
        long workUnits = chunks.stream().mapToLong(Bytes::length).sum() / Value.BYTES_PER_WORK_UNIT;
        ByteReader in = new ByteReader(left.remove(), left::poll);
        long shiftMillis = keys.aheadMillis() - in.varint();
        while (!in.isAtEnd()) {
            int kind = in.u8();
            switch (kind) {
                case DELETED -> keys.at(database, number(in)).remove(in.bytes());
                case KEY -> {
                    int number = number(in);
                    Bytes key = in.bytes().copy();
                    // Only a multi-chunk batch can hold a value that is slow to decode.
                    Object slot = keys.prepare(
                            chunks.size() > 1 ? workUnits : 0, () -> slot(key, in, shiftMillis, version, types));
                    keys.atToChange(database, number).put(key, slot);
                }
                case SCRIPTS -> keys.auxiliary().scriptsToChange(database).replace(in);
                case USERS -> keys.auxiliary().users(database, AclUsers.readFrom(in));
                case COPY_OF_USERS -> {
                    var _ = keys.auxiliary().databaseSteps(keys).copyUsers(database, AclUsers.readFrom(in));
                }
                case USAGE -> keys.auxiliary().usage(database, UsageByDay.readFrom(in));
                case NONCES -> keys.auxiliary().noncesToChange(database).replace(in);
                case MORE_NONCES ->
                    keys.auxiliary()
                            .noncesToChange(database)
                            .addFrom(in, keys.wallSecond(nowMillis), OptionalLong.empty());
                case MAIN_NONCES -> {
                    OptionalLong epoch = OptionalLong.of(in.i64());
                    keys.auxiliary().noncesToChange(database).addFrom(in, keys.wallSecond(nowMillis), epoch);
                }
                case IMPORT -> keys.auxiliary().importProgress(database, ImportProgress.readFrom(in));
                case USAGE_EXTRAS -> keys.auxiliary().usageToChange(database).readExtrasFrom(in);
                case QUEUE_USAGE -> keys.auxiliary().queueUsage(database, QueueUsage.readFrom(in));
                case TOPIC_USAGE -> keys.auxiliary().topicUsage(database, TopicUsage.readFrom(in));
                case STORAGE ->
                    keys.auxiliary()
                            .storage()
                            .historyArrived(database, StorageByDay.readFrom(in), keys.wallSecond(nowMillis));
                case IDEMPOTENCY_KEYS ->
                    keys.auxiliary().idempotencyTableToChange(database).addFrom(in, shiftMillis);
                case RECORD -> {
                    boolean bringsUsers = in.u8() == 1;
                    keys.auxiliary().databaseSteps(keys).receive(database, DatabaseCopy.readFrom(in), bringsUsers);
                }
                default -> throw new CorruptBytesException("unknown item kind " + kind + " in a batch of moved keys");
            }
        }
    }

    private static int number(ByteReader in) {
        int number = in.u8();
        if (number >= GroupKeys.TABLES) {
            throw new CorruptBytesException("invalid numbered database " + number);
        }
        return number;
    }

    private static Object slot(Bytes key, ByteReader in, long shiftMillis, long version, ValueTypes types) {
        long expiry = in.i64();
        Value value = types.read(in);
        if (shiftMillis != 0) {
            value.shiftTimes(shiftMillis);
        }
        return Slot.ofOwned(key, value, expiry > EXPIRY_MAX ? expiry : Math.max(1, expiry + shiftMillis), version);
    }
}
