// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import com.google.protobuf.ByteString;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.placement.Locations;
import io.meridian.control.records.RecordBatch;
import io.meridian.management.account.Directory;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.identity.Owners;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.RegionId;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits the shared groups that are added for one account's combinations of regions. Thread-safe.
 *
 * <p>As with {@link GroupClaims}, a claim is written before its group is added, and belongs to the acting account. It
 * lasts while the group exists or a database waits for it, so deleting a database or giving it to a team frees nothing
 * early. It does not count while an outsider's database needs the same group.
 *
 * <pre>
 * region-claims/ACCOUNT  lines of "MILLIS HOME REGION...": until when a group may still be added, and its kind
 * </pre>
 *
 * <p>The home has the suffix {@code +} if the group survives a region.
 */
final class RegionClaims {
    private static final String PREFIX = "region-claims/";
    private static final String SURVIVES_REGION = "+";

    /** Longer than a creation waits for its group. */
    private static final long PENDING_MILLIS = TimeUnit.SECONDS.toMillis(40);

    private final Directory directory;
    private final DatabaseRecords records;
    private final Locations locations;

    RegionClaims(Directory directory, DatabaseRecords records, Locations locations) {
        this.directory = directory;
        this.records = records;
        this.locations = locations;
    }

    /** Whether a shared group would have to be added for a placement. */
    boolean isNeededFor(PlacementRecord placement) {
        return !placement.getDedicated() && !locations.hasGroup(kindOf(placement));
    }

    /** Claims the group for a placement, or throws if the account is at its limit. */
    void add(RecordBatch batch, String account, PlacementRecord placement) {
        long now = directory.store().clock().wallMillis();
        Set<String> owners = Stream.concat(
                        Stream.of(account), directory.teams().of(account).map(team -> Owners.ofTeam(team.getId())))
                .collect(Collectors.toSet());
        Set<GroupSpec> awaited = new HashSet<>();
        Set<GroupSpec> ofOthers = new HashSet<>();
        records.all()
                .filter(record -> record.getState() != DatabaseRecord.State.DELETING
                        && !record.getPlacement().getDedicated())
                .forEach(record -> {
                    if (record.getRelocation() != DatabaseRecord.Relocation.NONE) {
                        awaited.add(kindOf(record.getPlacement()));
                    } else if (!owners.contains(record.getOwner())) {
                        ofOthers.add(kindOf(record.getPlacement()));
                    }
                });

        GroupSpec wanted = kindOf(placement);
        Map<GroupSpec, Long> claims = read(batch, account);
        claims.remove(wanted);
        claims.entrySet()
                .removeIf(claim -> claim.getValue() <= now
                        && !awaited.contains(claim.getKey())
                        && !locations.hasGroupOrRemoves(claim.getKey()));
        int limit = directory.limits().regionSets();
        if (claims.keySet().stream().filter(kind -> !ofOthers.contains(kind)).count() >= limit) {
            throw ApiErrors.conflict("these regions need another Raft group, and the limit of " + limit
                    + " combinations of regions for one account is reached: choose regions that another database has,"
                    + " or ask an operator to raise 'management.per-owner.region-sets'");
        }
        claims.put(wanted, now + PENDING_MILLIS);
        write(batch, account, claims);
    }

    private static GroupSpec kindOf(PlacementRecord placement) {
        return GroupSpec.of(placement, "");
    }

    private static GroupSpec kindOf(String home, List<String> regions) {
        return new GroupSpec(
                new RegionId(home.replace(SURVIVES_REGION, "")),
                regions.stream().map(RegionId::new).collect(Collectors.toSet()),
                "",
                home.endsWith(SURVIVES_REGION),
                false);
    }

    private static Map<GroupSpec, Long> read(RecordBatch batch, String account) {
        Map<GroupSpec, Long> claims = new LinkedHashMap<>();
        batch.get(PREFIX + account).stream()
                .flatMap(value -> value.toStringUtf8().lines())
                .map(line -> List.of(line.split(" ", -1)))
                .forEach(words ->
                        claims.put(kindOf(words.get(1), words.subList(2, words.size())), Long.parseLong(words.get(0))));
        return claims;
    }

    private static void write(RecordBatch batch, String account, Map<GroupSpec, Long> claims) {
        String lines = claims.entrySet().stream()
                .map(claim -> claim.getValue() + " " + claim.getKey().home().name()
                        + (claim.getKey().survivesRegion() ? SURVIVES_REGION : "") + " "
                        + claim.getKey().regions().stream().map(RegionId::name).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n"));
        batch.put(PREFIX + account, ByteString.copyFromUtf8(lines));
    }
}
