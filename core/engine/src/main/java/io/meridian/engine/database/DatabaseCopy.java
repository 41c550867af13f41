// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A group's copy of a managed database's record, with the few fields that the engine needs beside it. Immutable.
 *
 * @param uuid tells the database apart from any other that is given the same id
 * @param tokenGeneration increases with each token rotation
 * @param memoryBytesMax the database's memory limit; {@link Long#MAX_VALUE} if it has none
 * @param messagesPerDay the daily quota of its queue; 0 if that of the nodes applies
 * @param users the names of the record's users, whose ACL changes a rotation clears
 * @param record opaque to the engine
 * @param policyGeneration increases when the allow-list or the need for signatures may exclude more clients. Any but 0
 *     needs feature level 4
 * @param credentialGeneration increases with the former, and when a Kafka credential is deleted
 */
public record DatabaseCopy(
        Bytes uuid,
        long revision,
        long tokenGeneration,
        long memoryBytesMax,
        long messagesPerDay,
        List<Bytes> users,
        Bytes record,
        long policyGeneration,
        long credentialGeneration) {
    private static final int OVERHEAD_BYTES = 200;
    private static final int USER_BYTES = 60;

    public DatabaseCopy {
        users = List.copyOf(users);
    }

    /** A copy whose access has never been narrowed. */
    public DatabaseCopy(
            Bytes uuid,
            long revision,
            long tokenGeneration,
            long memoryBytesMax,
            long messagesPerDay,
            List<Bytes> users,
            Bytes record) {
        this(uuid, revision, tokenGeneration, memoryBytesMax, messagesPerDay, users, record, 0, 0);
    }

    /** Whether this copy may replace another: it is a later revision, and brings back no rotated token. */
    public boolean supersedes(DatabaseCopy other) {
        return uuid.equals(other.uuid) && revision > other.revision && tokenGeneration >= other.tokenGeneration;
    }

    long memoryBytes() {
        return (long) OVERHEAD_BYTES + record.length() + (long) USER_BYTES * users.size();
    }

    /**
     * Serializes the copy.
     *
     * <pre>
     * copy = [0 policyGeneration:varint credentialGeneration:varint]
     *        uuid:bytes revision:varint tokenGeneration:varint memoryBytesMax:i64 messagesPerDay:varint
     *        count:varint user:bytes* record:bytes
     * </pre>
     */
    public void writeTo(ByteWriter out) {
        if (credentialGeneration > 0) {
            out.bytes(Bytes.EMPTY);
            out.varint(policyGeneration);
            out.varint(credentialGeneration);
        }
        out.bytes(uuid);
        out.varint(revision);
        out.varint(tokenGeneration);
        out.i64(memoryBytesMax);
        out.varint(messagesPerDay);
        out.varint(users.size());
        users.forEach(out::bytes);
        out.bytes(record);
    }

    public static DatabaseCopy readFrom(ByteReader in) {
        Bytes uuid = in.bytes().copy();
        long policyGeneration = 0;
        long credentialGeneration = 0;
        if (uuid.isEmpty()) {
            policyGeneration = in.varint();
            credentialGeneration = in.varint();
            uuid = in.bytes().copy();
        }
        long revision = in.varint();
        long tokenGeneration = in.varint();
        long memoryBytesMax = in.i64();
        long messagesPerDay = in.varint();
        List<Bytes> users = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            users.add(in.bytes().copy());
        }
        return new DatabaseCopy(
                uuid,
                revision,
                tokenGeneration,
                memoryBytesMax,
                messagesPerDay,
                users,
                in.bytes().copy(),
                policyGeneration,
                credentialGeneration);
    }
}
