// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.HistoryChange;
import io.meridian.engine.part.PartSpec;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@link Keyspace} that one mutation reads and changes. */
public final class NumberedKeyspace extends NumberedView implements Keyspace {
    /** The approximate overhead of a pub/sub message, excluding its channel and payload. */
    private static final int MESSAGE_BYTES = 128;

    /** Events are forwarded to nodes without a replica, and version 0.1.0 does not know the event "new". */
    private static final int NEW_EVENT_LEVEL = 2;

    /**
     * A bulk change works in place if the duplicate would exceed this size per changed element. At this size, copying
     * takes a few times as long as the change.
     */
    private static final long DUPLICATED_BYTES_PER_ELEMENT = 16 << 10;

    private final long version;

    private NumberedKeyspace(GroupKeys keys, int database, int number, long nowMillis, long seed, long version) {
        super(keys, database, number, nowMillis, nowMillis, seed);
        this.version = version;
    }

    private NumberedKeyspace(NumberedKeyspace sibling, int number) {
        super(sibling, number);
        this.version = sibling.version;
    }

    /** Creates a keyspace for one mutation, with a new version for its changes. */
    public static NumberedKeyspace forMutation(GroupKeys keys, int database, int number, long nowMillis, long seed) {
        if (database < 0 || DatabaseIds.ownerOf(database) >= GroupKeys.DATABASES_MAX) {
            throw new IllegalArgumentException("invalid database id " + database);
        }
        return new NumberedKeyspace(keys, database, GroupKeys.checked(number), nowMillis, seed, keys.beginMutation());
    }

    @Override
    public void put(Bytes key, Value value, long expiryMillis) {
        if (expiryMillis <= expiryCutoffMillis() || value.isEmpty()) {
            remove(key);
        } else {
            put(key, Slot.of(key, value, expiryMillis, version));
        }
    }

    @Override
    public void putMoved(Bytes key, Value value, long expiryMillis) {
        put(key, Slot.ofOwned(key, value, expiryMillis, version), false);
    }

    @Override
    public void chargeWork(long elements) {
        keys.chargeWork(elements);
    }

    @Override
    public boolean remove(Bytes key) {
        return remove(key, KeyEvent.DEL);
    }

    @Override
    public boolean remove(Bytes key, KeyEvent event) {
        return keys.remove(database, number(), key, expiryCutoffMillis(), event);
    }

    @Override
    public <V extends Value> Optional<V> findToChange(Bytes key, Class<V> type) {
        Object slot = slotToUse(key);
        if (slot == null) {
            return Optional.empty();
        }
        V value = Slot.typed(slot, type);
        // Only entries are changed in place; a packed string is replaced.
        if (slot instanceof KeyEntry entry) {
            held().beforeChange(key, entry);
        }
        return Optional.of(value);
    }

    @Override
    public void changed(Bytes key) {
        if (slotOf(key) instanceof KeyEntry entry) {
            changed(key, entry);
            if (entry.value.isEmpty()) {
                held().remove(key);
                notifyEvent(key, KeyEvent.DEL);
            }
        }
    }

    @Override
    public boolean expire(Bytes key, long expiryMillis) {
        Object slot = slotOf(key);
        if (slot == null || expiryMillis <= expiryCutoffMillis()) {
            return remove(key);
        }
        held().expire(key, slot, expiryMillis, version);
        recordChange(key, expiryMillis == NEVER ? KeyEvent.PERSIST : KeyEvent.EXPIRE);
        return true;
    }

    @Override
    public long append(Bytes key, Bytes more) {
        Object slot = slotOf(key);
        if (slot == null) {
            put(key, new StringValue(more), NEVER);
            return more.length();
        }
        return overwrite(
                key,
                Slot.typed(warmed(held(), key, slot), StringValue.class).peek().length(),
                more);
    }

    @Override
    public long overwrite(Bytes key, int offset, Bytes patch) {
        Object slot = slotToUse(key);
        if (slot instanceof KeyEntry entry) {
            StringValue old = Slot.typed(slot, StringValue.class);
            held().beforeChange(key, entry);
            Savepoint savepoint = keys.savepoint();
            if (savepoint != null) {
                savepoint.beforeOverwrite(old, offset, patch.length());
            }
            StringValue changed = old.written(offset, patch);
            entry.value = changed;
            changed(key, entry);
            return changed.peek().length();
        }
        Bytes old =
                slot == null ? Bytes.EMPTY : Slot.typed(slot, StringValue.class).peek();
        byte[] changed = new byte[Math.max(old.length(), Math.addExact(offset, patch.length()))];
        old.copyTo(changed, 0);
        patch.copyTo(changed, offset);
        long expiryMillis = slot == null ? NEVER : Slot.expiry(slot);
        put(key, Slot.ofOwned(key, new StringValue(Bytes.of(changed)), expiryMillis, version));
        return changed.length;
    }

    @Override
    public <T> T prepare(long elements, Supplier<T> work) {
        // While expiry is suspended, readers would see expired keys.
        return elements > GroupKeys.SHORT_WORK_MAX.get() && keys.isAtomic() && !keys.suspendsExpiry()
                ? keys.readers().amongOtherDatabases(database, work)
                : keys.prepare(elements, work);
    }

    @Override
    public <T> T prepareChange(Bytes key, long elements, Supplier<T> work) {
        T result = prepare(elements, work);
        if (elements > GroupKeys.SHORT_WORK_MAX.get()) {
            // A move may have read the key meanwhile, and must learn of the change again.
            held().beforeChange(key, entryOf(key));
        }
        return result;
    }

    @Override
    public <V extends Value, T> T changeInBulk(Bytes key, V value, long elements, Function<V, T> change) {
        if (elements <= GroupKeys.SHORT_WORK_MAX.get()
                || value.duplicateBytes() > elements * DUPLICATED_BYTES_PER_ELEMENT
                || !keys.budget().hasRoomFor(value.duplicateBytes())) {
            return change.apply(value);
        }
        record Changed<T>(Value value, T result) {}
        Changed<T> changed = prepareChange(key, elements, () -> {
            // A duplicate has the type of its original.
            @SuppressWarnings("unchecked")
            V duplicate = (V) value.duplicate();
            return new Changed<>(duplicate, change.apply(duplicate));
        });
        entryOf(key).value = changed.value();
        return changed.result();
    }

    private KeyEntry entryOf(Bytes key) {
        return (KeyEntry) Objects.requireNonNull(slotOf(key));
    }

    @Override
    public void reserve(long bytes) {
        // Allocating bytes costs about as much time as reading them.
        chargeWork(bytes / Value.BYTES_PER_WORK_UNIT);
        keys.budget().reserve(bytes);
    }

    @Override
    public void reserveForReply(long bytes) {
        keys.budget().reserveForReply(bytes);
    }

    @Override
    public void checkNotOverdrawn() {
        keys.budget().checkNotOverdrawn();
    }

    @Override
    public boolean tryReserveForReply(long bytes) {
        return keys.budget().tryReserveForReply(bytes);
    }

    @Override
    public void checkAvailable(long bytes) {
        keys.budget().checkAvailable(bytes);
    }

    @Override
    public boolean canLoad(long bytes) {
        return keys.budget().canLoad(bytes);
    }

    @Override
    public void recordLoad(long bytes) {
        chargeWork(bytes / Value.BYTES_PER_WORK_UNIT);
        keys.budget().recordLoad(bytes);
    }

    @Override
    public void event(KeyEvent event) {
        keys.effects().event(event);
    }

    @Override
    public void notifyEvent(Bytes key, KeyEvent event) {
        keys.notifyEvent(database, number(), key, event);
    }

    @Override
    public void publish(boolean isShard, Bytes channel, Bytes message) {
        // The message is buffered until the entry ends, and a script may publish many.
        keys.budget().reserveForReply(MESSAGE_BYTES + channel.length() + message.length());
        // Copied, because both may be slices of an entry.
        keys.effects()
                .published(new Effects.Message(
                        database, isShard ? Effects.Kind.SHARD : Effects.Kind.CHANNEL, channel.copy(), message.copy()));
    }

    @Override
    public void clear() {
        new Flushes(keys).clear(database, number());
    }

    @Override
    public void swapWith(int number) {
        new Flushes(keys).swap(database, number(), GroupKeys.checked(number));
    }

    @Override
    public Keyspace numbered(int number) {
        return new NumberedKeyspace(this, number);
    }

    private void put(Bytes key, Object slot) {
        put(key, slot, true);
    }

    /** @param mayBeNew false for a key that only comes from another group */
    private void put(Bytes key, Object slot, boolean mayBeNew) {
        if (keys.effects().wantsAllEvents(database)) {
            Object old = held().find(key);
            boolean isExpired = old != null && Slot.effectiveExpiry(old) <= expiryCutoffMillis();
            if (isExpired) {
                keys.effects().notifyEvent(database, number(), key, KeyEvent.EXPIRED);
            }
            if (mayBeNew
                    && (old == null || isExpired)
                    && featureLevel() >= NEW_EVENT_LEVEL
                    && keys.effects().isOptedIn(database, KeyEvent.NEW)) {
                keys.effects().notifyEvent(database, number(), key, KeyEvent.NEW);
            }
        }
        Object replaced = keys.atToChange(database, number()).put(key, slot);
        // Apart from the events above, which depend on this node's clients.
        if (replaced != null && Slot.effectiveExpiry(replaced) <= expiryCutoffMillis()) {
            keys.context().listeners().changed(database, number(), key, KeyEvent.EXPIRED);
        }
        recordChange(key, keys.effects().event());
    }

    /** Records that the entry's value was changed in place. */
    private void changed(Bytes key, KeyEntry entry) {
        held().changed(key, entry, version);
        recordChange(key, keys.effects().event());
    }

    private void recordChange(Bytes key, KeyEvent event) {
        keys.changed(database, number(), key, event);
    }

    private void beforeChange(DatabasePart part) {
        Savepoint savepoint = keys.savepoint();
        if (savepoint != null) {
            savepoint.beforeChange(part);
        }
    }

    @Override
    public HiddenKeyspace hiddenKeys() {
        if (keys.savepoint() != null) {
            keys.parts().withTables().forEach(this::beforeChange);
        }
        return new HiddenKeys(this, version);
    }

    @Override
    public <P extends DatabasePart> P partToChange(Class<P> type) {
        P part = part(type);
        if (part.spec().scope() == PartSpec.Scope.MAIN_GROUP) {
            requireMain();
        }
        requireAny();
        beforeChange(part);
        return part;
    }

    @Override
    public AclUsers usersToChange() {
        requireMain();
        beforeChange(keys.core().users());
        return keys.core().users().toChange(database);
    }

    @Override
    public UsageByDay usageToChange() {
        requireMain();
        return keys.core().usage().toChange(database);
    }

    @Override
    public NonceTable noncesToChange() {
        requireMain();
        return keys.core().nonces().toChange(database);
    }

    @Override
    public NonceTable noncesOfPartToChange() {
        KeyOwnership partial = partialOwnership();
        return partial != null && partial.servesAny() ? keys.core().nonces().toChange(database) : noncesToChange();
    }

    @Override
    public DatabaseSteps databaseSteps() {
        return new DatabaseContents(keys).steps();
    }

    @Override
    public boolean isImporting() {
        return keys.suspendsExpiry();
    }

    @Override
    public void clearForRestore() {
        replaceContents(() -> new Flushes(keys).clearAll(database), HistoryChange.Cause.CLEARED);
    }

    @Override
    public void replaceWithStaged() {
        replaceContents(() -> new Flushes(keys).replaceWithStaged(database), HistoryChange.Cause.REPLACED);
    }

    private void replaceContents(Runnable replaceKeys, HistoryChange.Cause cause) {
        DatabaseContents contents = new DatabaseContents(keys);
        contents.keepingSecrets(database, version, nowMillis(), replaceKeys);
        contents.historyChanged(database, cause, version, nowMillis());
        dropStaged();
    }

    @Override
    public void adaptRestored() {
        var _ = keys.parts().afterRestore(hiddenKeys(), TablePart.Restore.DATABASE);
    }

    @Override
    public void dropStaged() {
        new Flushes(keys).dropStaged(database);
    }

    @Override
    public void announceAllKeys() {
        for (int number = 0; number < GroupKeys.NUMBERS; number++) {
            keys.effects().flushed(database, number);
        }
    }

    @Override
    public MoveSteps moveSteps() {
        return new MoveSteps(keys, database, nowMillis(), version);
    }
}
