// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.HistoryChange;
import io.meridian.engine.part.ResidentRows;
import io.meridian.engine.placement.KeyOwnership;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Does what concerns a database's keys and all its parts together. Needs the group's exclusive lock. */
record DatabaseContents(GroupKeys keys) implements DatabaseSteps.Contents {
    /** The steps that open and drop managed databases, for one mutation. */
    DatabaseSteps steps() {
        return new DatabaseSteps(keys.core().records(), keys.context().databases(), keys.effects(), this);
    }

    /** Lets every part react to a step of a move or a restore, in a mutation of this version and time. */
    void historyChanged(int database, HistoryChange.Cause cause, long version, long nowMillis) {
        HistoryChange.RowWriter rows = new HistoryChange.RowWriter() {
            @Override
            public ResidentRows open() {
                var _ = keys.atToChange(database, HiddenKeyspace.NUMBER);
                return Objects.requireNonNull(keys.context().rows().resident(database));
            }

            @Override
            public void put(Bytes key, Bytes value) {
                putRow(database, key, value, version);
            }
        };
        HistoryChange change = new HistoryChange(database, cause, nowMillis - keys.aheadMillis(), rows);
        keys.parts().all().forEach(part -> part.historyChanged(change));
    }

    /** Runs an action that removes all hidden keys, and then puts the secrets back if this is the main group. */
    void keepingSecrets(int database, long version, long nowMillis, Runnable removal) {
        DatabaseKeys before = keys.databases().find(database);
        Bytes secrets = before == null ? Bytes.EMPTY : before.secrets();
        removal.run();
        historyChanged(database, HistoryChange.Cause.ROWS_REMOVED, version, nowMillis);
        if (!secrets.isEmpty() && keys.databases().isMain(database)) {
            putRow(database, HiddenKeyspace.SECRETS, secrets, version);
        }
    }

    private void putRow(int database, Bytes key, Bytes value, long version) {
        keys.atToChange(database, HiddenKeyspace.NUMBER).put(key, Slot.ofHidden(key, value, version));
    }

    @Override
    public boolean hasLeft(int database) {
        KeyOwnership ownership = keys.partialOwnership(database);
        return ownership != null
                && !ownership.servesAny()
                && (ownership.stage() == KeyOwnership.Stage.SETTLED
                        || ownership.stage() == KeyOwnership.Stage.SWEEPING);
    }

    @Override
    public void resetUsers(int database, List<Bytes> names) {
        keys.core().users().reset(database, names);
    }

    @Override
    public @Nullable AclUsers copyOfUsers(int database) {
        return keys.databases().isMain(database) ? null : keys.core().users().of(database);
    }

    @Override
    public void replaceUsers(int database, AclUsers copy) {
        keys.core().users().replace(database, copy);
    }

    @Override
    public boolean isUnused(int database) {
        // The storage history lacks what the current entry has written.
        return keys.usedBytes(database) == 0
                && keys.core().storage().find(database).isEmpty()
                && !keys.core().usage().has(database)
                && !keys.context().ownerships().all().containsKey(database)
                && !keys.context().restoreLocks().isHeld(database);
    }

    @Override
    public void free(int database) {
        new Flushes(keys).dropDatabase(database);
    }
}
