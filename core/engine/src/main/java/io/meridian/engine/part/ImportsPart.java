// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.ImportProgress;
import org.jspecify.annotations.Nullable;

/** The progress of the last import into each database. */
public final class ImportsPart extends ValuePart<ImportProgress> {
    /** A restore suspends expiry, eviction and moves as an import does, but never times out. */
    private static final ImportProgress RESTORING = new ImportProgress(0, 0, Long.MAX_VALUE);

    ImportsPart(PartContext group) {
        super(
                group,
                PartSpec.of("import progress", PartSpec.Scope.MAIN_GROUP, 6).movedAs(26),
                FeatureLevels.LEVEL_4,
                ImportProgress.NONE,
                ImportProgress::readFrom,
                ImportProgress::writeTo);
    }

    public ImportProgress of(int database) {
        return group.restoreLocks().isHeld(database) ? RESTORING : get(database);
    }

    /** The import has ended, because an active one prevents the switch. */
    @Override
    protected @Nullable ImportProgress toSend(int database) {
        ImportProgress last = of(database);
        return last.id() == 0 ? null : new ImportProgress(last.id(), last.commands(), 0);
    }

    @Override
    public void historyChanged(HistoryChange change) {
        if (change.cause() == HistoryChange.Cause.CLEARED || change.cause() == HistoryChange.Cause.REPLACED) {
            put(change.database(), ImportProgress.NONE);
        }
    }
}
