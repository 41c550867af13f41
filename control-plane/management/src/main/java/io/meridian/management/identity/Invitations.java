// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordIndex;
import io.meridian.control.records.RecordStore;
import io.meridian.proto.InvitationRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The open invitations, stored as {@code invitation/ID}. Reads never block. */
public final class Invitations {
    /**
     * Limit (management): Open invitations | {OPEN_MAX} per team, and {OPEN_MAX} without a team; each lasts {LIFETIME}
     * | 409
     */
    public static final int OPEN_MAX = 100;

    public static final Duration LIFETIME = Duration.ofDays(14);

    private static final String PREFIX = "invitation/";

    private final RecordStore store;
    // By address and by team id, which cannot be confused.
    private final RecordIndex<InvitationRecord> index;

    public Invitations(RecordStore store) {
        this.store = store;
        this.index =
                new RecordIndex<>(store, PREFIX, Invitations::parse, one -> List.of(one.getEmail(), one.getTeam()));
    }

    /** The same for an address and a team, so that a repeated invitation replaces the earlier one. */
    public static String idOf(String email, String team) {
        return UUID.nameUUIDFromBytes((team + "/" + email).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    public Stream<InvitationRecord> open() {
        return index.all().filter(this::isOpen);
    }

    /** The invitations to a team, including expired ones. An empty id selects those to no team. */
    public Stream<InvitationRecord> toTeam(String id) {
        return index.of(id);
    }

    /** Reads an address's open invitations in a transaction, which then fails if one is revoked. */
    public List<InvitationRecord> read(RecordBatch batch, String email) {
        return index.of(email)
                .filter(one -> one.getEmail().equals(email))
                .limit(OPEN_MAX)
                .flatMap(one -> batch.get(PREFIX + one.getId()).map(Invitations::parse).stream())
                .filter(this::isOpen)
                .toList();
    }

    public boolean isOpen(InvitationRecord invitation) {
        return store.clock().wallMillis() < invitation.getExpiresMillis();
    }

    public static void write(RecordBatch batch, InvitationRecord invitation) {
        batch.put(PREFIX + invitation.getId(), invitation.toByteString());
    }

    public static void delete(RecordBatch batch, InvitationRecord invitation) {
        batch.delete(PREFIX + invitation.getId());
    }

    private static InvitationRecord parse(ByteString value) {
        return Stored.parse(InvitationRecord.parser(), value);
    }
}
