// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import com.google.protobuf.ByteString;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.ControlException;
import io.meridian.control.placement.Locations;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.management.api.ApiErrors;
import io.meridian.proto.DatabaseRecord;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the dedicated groups that an account has caused and that no database uses, because they are still starting or
 * await removal. The limit on databases does not see those. Thread-safe.
 *
 * <p>A claim is written before its group is added, so the limit holds across nodes. It belongs to the acting account
 * and not to the database's owner, because an account can replace its teams at will.
 *
 * <pre>
 * group-claims/ACCOUNT  lines of "UUID MILLIS": a database, and until when its group may still be added
 * </pre>
 */
final class GroupClaims {
    private static final Logger LOG = LoggerFactory.getLogger(GroupClaims.class);
    private static final String PREFIX = "group-claims/";

    /** Longer than a creation waits for its group. It matters only if the node fails meanwhile. */
    private static final long PENDING_MILLIS = TimeUnit.SECONDS.toMillis(40);

    private final RecordStore store;
    private final DatabaseRecords records;
    private final Locations locations;
    private final int unusedMax;

    /**
     * @param dedicatedMax an owner's limit; one more group may be unused, so that a database can be replaced at once
     */
    GroupClaims(RecordStore store, DatabaseRecords records, Locations locations, int dedicatedMax) {
        this.store = store;
        this.records = records;
        this.locations = locations;
        this.unusedMax = dedicatedMax + 1;
    }

    /** Claims the group for a database that has no record yet; {@link #settle} must follow. Blocks. */
    void begin(String account, String uuid) {
        store.change(batch -> add(batch, account, uuid, store.clock().wallMillis() + PENDING_MILLIS));
    }

    /** Claims the group in the transaction that makes an existing database dedicated. */
    void add(RecordBatch batch, String account, String uuid) {
        add(batch, account, uuid, 0);
    }

    private void add(RecordBatch batch, String account, String uuid, long untilMillis) {
        Map<String, Long> claims = read(batch, account);
        claims.entrySet().removeIf(claim -> !isDedicated(claim.getKey()) && groupsOf(claim) == 0);
        long unused = claims.entrySet().stream()
                .mapToLong(claim -> Math.max(0, groupsOf(claim) - (isDedicated(claim.getKey()) ? 1 : 0)))
                .sum();
        if (unused >= unusedMax) {
            throw ApiErrors.unavailable("the account has " + unused
                    + " dedicated groups that are still starting, or are about to be removed");
        }
        claims.put(uuid, untilMillis);
        write(batch, account, claims);
    }

    private long groupsOf(Map.Entry<String, Long> claim) {
        return Math.max(
                locations.countGroupsDedicatedTo(claim.getKey()),
                claim.getValue() > store.clock().wallMillis() ? 1 : 0);
    }

    private boolean isDedicated(String uuid) {
        return records.find(uuid)
                .filter(record -> record.getState() != DatabaseRecord.State.DELETING
                        && record.getPlacement().getDedicated())
                .isPresent();
    }

    /** Records that a creation has ended, so that from now on only its group counts, if it has one. Blocks. */
    void settle(String account, String uuid) {
        try {
            store.change(batch -> {
                Map<String, Long> claims = read(batch, account);
                if (claims.replace(uuid, 0L) != null) {
                    write(batch, account, claims);
                }
            });
        } catch (ControlException failed) {
            LOG.debug("the claim of {} on a dedicated group will expire instead: {}", account, failed.getMessage());
        }
    }

    private static Map<String, Long> read(RecordBatch batch, String account) {
        Map<String, Long> claims = new TreeMap<>();
        batch.get(PREFIX + account).stream()
                .flatMap(value -> value.toStringUtf8().lines())
                .map(line -> line.split(" ", 2))
                .forEach(words -> claims.put(words[0], Long.parseLong(words[1])));
        return claims;
    }

    private static void write(RecordBatch batch, String account, Map<String, Long> claims) {
        String lines = claims.entrySet().stream()
                .map(claim -> claim.getKey() + " " + claim.getValue())
                .collect(Collectors.joining("\n"));
        batch.put(PREFIX + account, ByteString.copyFromUtf8(lines));
    }
}
