// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.audit;

import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Stored;
import io.meridian.management.identity.Teams;
import io.meridian.proto.AuditEntryRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The latest changes of each owner, stored as {@code audit/OWNER/ID}. An entry is written in the transaction of its
 * change, so neither exists without the other. Thread-safe; nothing here blocks.
 */
public final class AuditTrail {
    /** Older entries are no longer shown, and are deleted with their owner's next change. */
    public static final Duration RETENTION = Duration.ofDays(90);

    private static final String PREFIX = "audit/";
    private static final int SEQUENCE_DIGITS = 16;

    /** Keeps a transaction small after the limit has been lowered. */
    private static final int TRIMMED_MAX = 64;

    private final RecordStore store;
    private final int entriesMax;
    private final InstantSource clock;

    /** Keeps this many entries per owner; concurrent changes may exceed that until the next one. */
    public AuditTrail(RecordStore store, int entriesMax, InstantSource clock) {
        this.store = store;
        this.entriesMax = entriesMax;
        this.clock = clock;
    }

    /** Adds an entry, unless its owner is a team that no longer exists. Sets its id and time. */
    public void add(RecordBatch batch, AuditEntryRecord.Builder entry) {
        String owner = entry.getOwner();
        if (Owners.teamOf(owner).filter(id -> Teams.read(batch, id).isEmpty()).isPresent()) {
            return;
        }
        List<StoredRecord> earlier = store.list(prefixOf(owner));
        int excess = earlier.size() + 1 - entriesMax;
        for (int i = 0; i < Math.min(earlier.size(), TRIMMED_MAX); i++) {
            if (i >= excess && !isExpired(parse(earlier.get(i)))) {
                break;
            }
            batch.delete(earlier.get(i).key());
        }
        // After every earlier entry even if this node's clock is behind, so that trimming takes the oldest.
        long last = earlier.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(idOf(earlier.getLast()), 0, SEQUENCE_DIGITS);
        long sequence = Math.max(last + 1, TimeUnit.MILLISECONDS.toMicros(clock.millis()));
        String id = HexFormat.of().toHexDigits(sequence)
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        batch.put(
                prefixOf(owner) + id,
                entry.setId(id).setTimeMillis(clock.millis()).build().toByteString());
    }

    /** The newest entries first, of one owner or else of all. */
    public List<AuditEntryRecord> latest(Optional<String> owner, int count) {
        return store.stream(owner.map(AuditTrail::prefixOf).orElse(PREFIX))
                .sorted(Comparator.comparing(AuditTrail::idOf).reversed())
                .map(AuditTrail::parse)
                .filter(entry -> !isExpired(entry))
                .limit(count)
                .toList();
    }

    /** Deletes the entries of an owner that is being deleted. */
    public void clear(RecordBatch batch, String owner) {
        store.stream(prefixOf(owner)).forEach(stored -> batch.delete(stored.key()));
    }

    private boolean isExpired(AuditEntryRecord entry) {
        return clock.millis() - entry.getTimeMillis() > RETENTION.toMillis();
    }

    private static String prefixOf(String owner) {
        // An operator can name any owner in an adoption, and a slash in it must not reach another owner's entries.
        return PREFIX + owner.replace("%", "%25").replace("/", "%2F") + "/";
    }

    private static String idOf(StoredRecord stored) {
        return stored.key().substring(stored.key().lastIndexOf('/') + 1);
    }

    private static AuditEntryRecord parse(StoredRecord stored) {
        return Stored.parse(AuditEntryRecord.parser(), stored.value());
    }
}
