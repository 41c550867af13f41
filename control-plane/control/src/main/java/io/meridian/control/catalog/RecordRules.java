// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Names;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.metadata.limit.Limit;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LimitsRecord;
import io.meridian.proto.PlacementRecord;
import io.meridian.proto.UserRecord;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What makes a database's record valid, and which of two versions of it wins. */
final class RecordRules {
    static final int LABEL_CHARS_MAX = 100;
    static final int OWNER_CHARS_MAX = 128;

    /** The revision at which a database becomes active. */
    static final long FIRST_ACTIVE_REVISION = 2;

    private static final int RECORD_BYTES_MAX = 32 << 10;
    private static final int SLUG_CHARS_MAX = 40;

    private static final Pattern MARKS = Pattern.compile("\\p{M}");
    private static final Pattern OTHER_THAN_ALPHANUMERIC = Pattern.compile("[^a-z0-9]+");

    private RecordRules() {}

    /** The fixed name of a created database: its label in the form of a DNS label, followed by its id. */
    static String nameOf(String label, int id) {
        String plain =
                MARKS.matcher(Normalizer.normalize(label, Normalizer.Form.NFKD)).replaceAll("");
        String words = OTHER_THAN_ALPHANUMERIC
                .matcher(Casing.lower(plain))
                .replaceAll(" ")
                .strip();
        String slug = words.substring(0, Math.min(words.length(), SLUG_CHARS_MAX))
                .strip()
                .replace(' ', '-');
        return (slug.isEmpty() ? "db" : slug) + "-" + id;
    }

    /** Throws unless the parts of a record that its owner chooses are valid, except for its placement. */
    static void check(DatabaseRecord record) {
        checkText("a database's name", record.getLabel(), LABEL_CHARS_MAX);
        checkText("a database's owner", record.getOwner(), OWNER_CHARS_MAX);
        if (record.getSerializedSize() > RECORD_BYTES_MAX) {
            throw Kind.INVALID.error("a database's settings may take " + RECORD_BYTES_MAX + " bytes at most");
        }
        checkLimits(record.getLimits());
        if (record.getBudget() < 0) {
            throw Kind.INVALID.error("the budget must not be negative");
        }
        try {
            var _ = Database.of(record);
        } catch (IllegalArgumentException invalid) {
            throw Kind.INVALID.error(String.valueOf(invalid.getMessage()));
        }
    }

    /** Throws if a record names the level {@code region}, which some node may be unable to parse. */
    static void checkLevels(DatabaseRecord record, GroupCalls groups) {
        if (namesRegionLevel(record) && !groups.supportsRegionLevel()) {
            throw Kind.CONFLICT.error(
                    "nothing was changed: the consistency level region needs feature level 5: see 'admin upgrade'");
        }
    }

    static boolean namesRegionLevel(DatabaseRecord record) {
        return Stream.concat(
                        Stream.of(record.getRespConsistency(), record.getRestConsistency()),
                        record.getUsersList().stream().map(UserRecord::getConsistency))
                .anyMatch(Consistency.REGION.text()::equals);
    }

    static void checkText(String what, String text, int charsMax) {
        if (text.isEmpty() || text.length() > charsMax) {
            throw Kind.INVALID.error(what + " must have 1 to " + charsMax + " characters");
        }
        if (Names.UNPRINTABLE.matcher(text).find() || !text.strip().equals(text)) {
            throw Kind.INVALID.error(what + " must not contain control characters, or start or end with a space");
        }
    }

    private static void checkLimits(LimitsRecord limits) {
        for (Limit limit : Limit.values()) {
            Long value = limit.of(limits);
            if (value != null && !limit.accepts(value)) {
                throw Kind.INVALID.error("the limit " + limit.field() + " must be " + limit.range());
            }
        }
    }

    /** Throws unless a placement names only regions of the cluster, each of them once. */
    static void checkPlacement(PlacementRecord placement, Topology topology) {
        List<String> known =
                topology.regions().stream().map(region -> region.id().name()).toList();
        Set<String> seen = new HashSet<>();
        for (String region : Stream.concat(Stream.of(placement.getHome()), placement.getReadRegionsList().stream())
                .toList()) {
            if (!known.contains(region)) {
                throw Kind.INVALID.error((Names.isName(region)
                                ? "there is no region '" + region + "'"
                                : "a region is missing or malformed")
                        + "; the cluster has: " + String.join(", ", known));
            }
            if (!seen.add(region)) {
                throw Kind.INVALID.error("region '" + region + "' is named twice among the home and the read regions");
            }
        }
        if (placement.getSurvivesRegion() && seen.size() < VoterSpread.REGIONS) {
            throw Kind.INVALID.error(
                    known.size() < VoterSpread.REGIONS
                            ? VoterSpread.tooFewRegions("the cluster", known.size())
                            : VoterSpread.tooFewRegions("the database", seen.size()) + ": give it two read regions");
        }
    }

    /** Throws if an update changes what never changes, or what only the catalog itself changes. */
    static void checkUpdate(DatabaseRecord before, DatabaseRecord after) {
        if (!fixedPartOf(before).equals(fixedPartOf(after))) {
            throw Kind.INVALID.error("an update cannot change a database's identity, state, first group or users");
        }
        check(after);
    }

    /** Raises the generations by which groups refuse the clients of a node that has missed a stricter record. */
    static DatabaseRecord withGenerations(DatabaseRecord before, DatabaseRecord after) {
        boolean isListStricter = after.getAllowedIpsCount() > 0
                && (before.getAllowedIpsCount() == 0
                        || !after.getAllowedIpsList().containsAll(before.getAllowedIpsList()));
        boolean isStricter = isListStricter || (after.getRequiresSignature() && !before.getRequiresSignature());
        boolean losesCredential = !after.getKafkaCredentialsList().containsAll(before.getKafkaCredentialsList());
        return after.toBuilder()
                .setPolicyGeneration(before.getPolicyGeneration() + (isStricter ? 1 : 0))
                .setCredentialGeneration(before.getCredentialGeneration() + (isStricter || losesCredential ? 1 : 0))
                .build();
    }

    private static List<Object> fixedPartOf(DatabaseRecord record) {
        return List.of(
                record.getId(),
                record.getUuid(),
                record.getName(),
                record.getRevision(),
                record.getStateValue(),
                record.getCreatedMillis(),
                record.getFirstGroup(),
                record.getUsersList(),
                record.getTokenGeneration(),
                record.getRequestId());
    }

    /**
     * Combines a record with a group's copy of it. The higher revision wins, but the tokens come from the later
     * rotation: after a failover the two may have diverged. A result that equals neither gets a new revision.
     */
    static DatabaseRecord merge(DatabaseRecord record, DatabaseRecord copy) {
        DatabaseRecord later = copy.getRevision() > record.getRevision() ? copy : record;
        DatabaseRecord rotated = copy.getTokenGeneration() > record.getTokenGeneration() ? copy : record;
        boolean isTie = copy.getRevision() == record.getRevision() && !copy.equals(record);
        if (!isTie && later.getTokenGeneration() == rotated.getTokenGeneration()) {
            return later;
        }
        return later.toBuilder()
                .setRevision(later.getRevision() + 1)
                .setTokenGeneration(rotated.getTokenGeneration())
                .clearUsers()
                .addAllUsers(rotated.getUsersList())
                .build();
    }

    static DatabaseCopy copyOf(DatabaseRecord record) {
        return new DatabaseCopy(
                Bytes.of(record.getUuid()),
                record.getRevision(),
                record.getTokenGeneration(),
                record.getLimits().hasMemoryBytes() ? record.getLimits().getMemoryBytes() : Long.MAX_VALUE,
                record.getLimits().getMessagesPerDay(),
                record.getUsersList().stream()
                        .map(user -> Bytes.of(user.getName()))
                        .toList(),
                Bytes.of(record.toByteArray()),
                record.getPolicyGeneration(),
                record.getCredentialGeneration());
    }

    static DatabaseRecord recordOf(DatabaseCopy copy) {
        Bytes stored = copy.record();
        return DatabaseRecords.decode(ByteString.copyFrom(stored.array(), stored.offset(), stored.length()));
    }
}
