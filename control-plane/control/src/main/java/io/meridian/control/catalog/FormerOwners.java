// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.engine.database.DayTable;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.FormerOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Remembers who owned a database on which day, so that a change of owner does not change past bills. */
public final class FormerOwners {
    private FormerOwners() {}

    /** Completes an updated record. The day of a change of owner belongs to the new owner. */
    static DatabaseRecord recorded(DatabaseRecord before, DatabaseRecord after, long today) {
        List<FormerOwner> all = new ArrayList<>(before.getFormerOwnersList());
        if (!after.getOwner().equals(before.getOwner())) {
            all.removeIf(former -> former.getUntilDay() <= today - DayTable.DAYS_MAX);
            if (all.isEmpty() || all.getLast().getUntilDay() < today) {
                all.add(FormerOwner.newBuilder()
                        .setOwner(before.getOwner())
                        .setLabel(before.getLabel())
                        .setUntilDay(today)
                        .build());
            }
        }
        return after.toBuilder().clearFormerOwners().addAllFormerOwners(all).build();
    }

    /** The owner to whom a day is billed. */
    public static String ownerOn(DatabaseRecord record, long day) {
        for (FormerOwner former : record.getFormerOwnersList()) {
            if (day < former.getUntilDay()) {
                return former.getOwner();
            }
        }
        return record.getOwner();
    }

    /** The current owner, and those of the days for which usage is kept. */
    public static Stream<String> everyOwner(DatabaseRecord record) {
        return Stream.concat(
                Stream.of(record.getOwner()),
                record.getFormerOwnersList().stream().map(FormerOwner::getOwner));
    }

    /** The label under which an owner last had the database. A former owner does not learn of later ones. */
    public static String labelFor(DatabaseRecord record, String owner) {
        return record.getFormerOwnersList().reversed().stream()
                .filter(former -> former.getOwner().equals(owner) && !owner.equals(record.getOwner()))
                .map(FormerOwner::getLabel)
                .findFirst()
                .orElse(record.getLabel());
    }
}
