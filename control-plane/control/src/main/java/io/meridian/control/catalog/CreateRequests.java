// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUser;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the database that a create request has made, whatever its label and owner are now. The requests of deleted
 * databases are kept for a day, in a table of fixed size.
 *
 * <pre>
 * request/DIGEST          the database's id
 * deleted-request/BUCKET  lines of "DIGEST MILLIS", newest first
 * </pre>
 */
final class CreateRequests {
    private static final String REQUEST = "request/";
    private static final String DELETED = "deleted-request/";
    private static final int DIGEST_CHARS = 32;

    /** 4,096 buckets, so that concurrent deletions rarely conflict. When all are full they take 3 MiB. */
    private static final int BUCKET_CHARS = 3;

    /**
     * Limit (catalog): Idempotency keys of deleted databases | {BUCKET_LINES_MAX} for each prefix of {BUCKET_CHARS} hex
     * digits of their digests, for {KEPT_MILLIS} | The oldest with that prefix is forgotten
     */
    private static final int BUCKET_LINES_MAX = 16;

    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private CreateRequests() {}

    /** Identifies a request by its id and by the owner and label that it names; empty if it has no id. */
    static String digestOf(DatabaseRecord wanted, String requestId) {
        // None of the three may contain a line break.
        String text = String.join("\n", wanted.getOwner(), wanted.getLabel(), requestId);
        return requestId.isEmpty() ? "" : AclUser.digestOf(Bytes.of(text)).substring(0, DIGEST_CHARS);
    }

    /** The database that a request has made, unless it has been deleted or withdrawn. */
    static Optional<DatabaseRecord> find(RecordBatch batch, String digest) {
        return digest.isEmpty() ? Optional.empty() : idOf(batch, digest).flatMap(id -> DatabaseRecords.read(batch, id));
    }

    private static Optional<Integer> idOf(RecordBatch batch, String digest) {
        return batch.get(REQUEST + digest).map(id -> Integer.parseInt(id.toStringUtf8()));
    }

    static boolean isDeleted(RecordBatch batch, String digest, long nowMillis) {
        return !digest.isEmpty() && deletions(batch, digest, nowMillis).anyMatch(line -> line.startsWith(digest));
    }

    /** Whether the request that made a database, whose record was then lost, has made another one too. */
    static boolean isRepeated(RecordBatch batch, DatabaseRecord lost, long nowMillis) {
        return isDeleted(batch, lost.getRequestId(), nowMillis)
                || find(batch, lost.getRequestId())
                        .filter(other -> mayReplace(other, lost))
                        .isPresent();
    }

    /** Whether the owner has created a database under the label of a lost one since, as a retry without an id does. */
    static boolean isRecreated(RecordBatch batch, DatabaseRecord lost) {
        return DatabaseRecords.holderOfLabel(batch, lost)
                .flatMap(id -> DatabaseRecords.read(batch, id))
                .filter(other -> other.getCreatedMillis() > lost.getCreatedMillis()
                        && other.getName().equals(RecordRules.nameOf(lost.getLabel(), other.getId()))
                        && mayReplace(other, lost))
                .isPresent();
    }

    /** A leader that has not heard of its own failover lacks the records of newer databases, which are not lost. */
    private static boolean mayReplace(DatabaseRecord known, DatabaseRecord lost) {
        return !IdAllocator.mayBeFromLaterTimeline(lost.getId(), known.getId());
    }

    private static Stream<String> deletions(RecordBatch batch, String digest, long nowMillis) {
        return batch.get(bucketOf(digest)).stream()
                .flatMap(bucket -> bucket.toStringUtf8().lines())
                .filter(line -> nowMillis - Long.parseLong(line.substring(DIGEST_CHARS + 1)) < KEPT_MILLIS);
    }

    private static String bucketOf(String digest) {
        return DELETED + digest.substring(0, BUCKET_CHARS);
    }

    /** Updates the table in the transaction that writes a record. */
    static void follow(RecordBatch batch, @Nullable DatabaseRecord before, DatabaseRecord record, long nowMillis) {
        String digest = record.getRequestId();
        if (digest.isEmpty()) {
            return;
        }
        Optional<Integer> holder = idOf(batch, digest);
        if (record.getState() != State.DELETING) {
            if (holder.isEmpty()) {
                batch.put(REQUEST + digest, ByteString.copyFromUtf8(Integer.toString(record.getId())));
            }
        } else if (holder.equals(Optional.of(record.getId()))) {
            batch.delete(REQUEST + digest);
            // A creation that was withdrawn may be tried again.
            if (before != null && before.getState() == State.ACTIVE) {
                List<String> lines = Stream.concat(
                                Stream.of(digest + " " + nowMillis), deletions(batch, digest, nowMillis))
                        .limit(BUCKET_LINES_MAX)
                        .toList();
                batch.put(bucketOf(digest), ByteString.copyFromUtf8(String.join("\n", lines)));
            }
        }
    }
}
