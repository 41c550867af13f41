// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.Xxh3;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated changes that ACL SETUSER and ACL DELUSER have made to a database's users.
 *
 * <p>All other users come from the configuration, so callers pass the configured users in. Changed under the group's
 * exclusive lock, read under its shared lock.
 */
public final class AclUsers {
    /** An invalid database number. With an empty key it forms the pseudo-key that is watched for user changes. */
    public static final int NUMBER = -1;

    /** The user of a client that sends no user name. */
    public static final Bytes DEFAULT = Bytes.of("default");

    /** The shared instance without changes; never modified. */
    public static final AclUsers NONE = new AclUsers();

    /** In place of a user's presence flag, marks the item that holds the version. */
    private static final int VERSION_ITEM = 2;

    /** The lower bits of a version, which count the ACL commands of a term. */
    private static final int COUNT_BITS = 24;

    private static final long BYTES_MAX = 16L << 20;
    private static final Reply.Failure FULL =
            FailureKind.OOM.failure("the users of this database take more than 16 MiB: ACL DELUSER removes some");

    // By name. An empty value is a tombstone, which hides the configured user with that name.
    private final NavigableMap<Bytes, Optional<AclUser>> changed = new TreeMap<>();
    // The changed users that are or were in some node's configuration; configurations may differ between nodes.
    private final NavigableSet<Bytes> configuredNames = new TreeSet<>();
    // The same changes by the hash of the name, and then by name, so that no collision depends on the order of writes.
    private final NavigableSet<Change> byHash =
            new TreeSet<>(Comparator.comparingLong(Change::nameHash).thenComparing(Change::name));
    private long version;
    private long bytes;
    private long memoryBytes;
    private LongConsumer account = _ -> {};
    private LongConsumer checkGrowth = _ -> {};

    /**
     * What ACL commands have made of a user.
     *
     * @param user null for a configured user that was deleted
     * @param rightsHash see {@link #hashOfRights}
     */
    public record Change(
            long nameHash, Bytes name, @Nullable AclUser user, long rightsHash) {
        /** The encoded rights of a user that exists. */
        public Bytes rights() {
            return Objects.requireNonNull(user).rights(name).encoded();
        }
    }

    /** A non-negative hash of a user's name; 0 for the default user, so that it takes one byte in the log. */
    public static long hashOfName(Bytes name) {
        return name.equals(DEFAULT) ? 0 : Xxh3.hash(name) >>> 1;
    }

    /** A non-negative hash of {@link Rights#encoded}; 0 if everything is allowed. */
    public static long hashOfRights(Bytes rights) {
        return rights.isEmpty() ? 0 : Xxh3.hash(rights) >>> 1;
    }

    /** The change of the user with this {@link #hashOfName}; null if there is none. */
    public @Nullable Change changeOf(long nameHash) {
        Change found = byHash.isEmpty() ? null : byHash.ceiling(new Change(nameHash, Bytes.EMPTY, null, 0));
        return found != null && found.nameHash == nameHash ? found : null;
    }

    /**
     * Charges the users' heap bytes to an account, now and after each change.
     *
     * @param checkGrowth receives their size before they grow to it, and may throw to refuse that
     */
    public void chargeTo(LongConsumer account, LongConsumer checkGrowth) {
        this.account = account;
        this.checkGrowth = checkGrowth;
        account.accept(memoryBytes);
    }

    /** Returns the memory to the account before this object is dropped. */
    public void release() {
        account.accept(-memoryBytes);
    }

    /** The approximate heap bytes of the changed users. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /**
     * Orders the copies in a split database's further groups. It consists of a term and a count of ACL commands, and is
     * 0 below feature level 4.
     */
    public long version() {
        return version;
    }

    /** The term of a {@link #version}. Within a term, a higher version includes the commands of a lower one. */
    public static long termOf(long version) {
        return version >>> COUNT_BITS;
    }

    /**
     * Raises the version above those of any history that the group has lost. Such a history has left no trace of its
     * terms, so they are taken from the agreed wall clock. Needs feature level 4.
     */
    public void startTerm(long wallSecond) {
        version = Math.max(termOf(version) + 1, wallSecond) << COUNT_BITS;
    }

    /** Counts an ACL command. Needs feature level 4. */
    public void raiseVersion() {
        version++;
    }

    /** Finds a user by name. */
    public Optional<AclUser> find(Bytes name, Map<Bytes, AclUser> configured) {
        Optional<AclUser> known = changed.get(name);
        return known == null ? Optional.ofNullable(configured.get(name)) : known;
    }

    /** All users by name: the configured ones with the changes applied. */
    public NavigableMap<Bytes, AclUser> all(Map<Bytes, AclUser> configured) {
        NavigableMap<Bytes, AclUser> all = new TreeMap<>(configured);
        changed.forEach((name, user) -> user.ifPresentOrElse(one -> all.put(name, one), () -> all.remove(name)));
        return all;
    }

    /** Adds or replaces a user; throws if the size limit would be exceeded. */
    public void put(Bytes name, AclUser user, Map<Bytes, AclUser> configured) {
        long more = sizeOf(name, Optional.of(user)) - sizeOf(name);
        if (more > 0 && bytes + more > BYTES_MAX) {
            throw new CommandException(FULL);
        }
        long moreMemory = memoryOf(name, Optional.of(user)) - memoryOf(name);
        if (moreMemory > 0) {
            checkGrowth.accept(memoryBytes + moreMemory);
        }
        recordIfConfigured(configured, name);
        set(name, Optional.of(user));
    }

    /** Removes a user; returns false if it does not exist. */
    public boolean remove(Bytes name, Map<Bytes, AclUser> configured) {
        if (find(name, configured).isEmpty()) {
            return false;
        }
        recordIfConfigured(configured, name);
        if (configuredNames.contains(name)) {
            set(name, Optional.empty());
        } else {
            reset(name);
        }
        return true;
    }

    /** Forgets all changes to a user, so that it is as configured again. */
    public void reset(Bytes name) {
        bytes -= sizeOf(name);
        charge(-memoryOf(name));
        changed.remove(name);
        unindex(name);
        configuredNames.remove(name);
    }

    private void recordIfConfigured(Map<Bytes, AclUser> configured, Bytes name) {
        if (configured.containsKey(name)) {
            configuredNames.add(name.copy());
        }
    }

    private void set(Bytes name, Optional<AclUser> user) {
        bytes += sizeOf(name, user) - sizeOf(name);
        charge(memoryOf(name, user) - memoryOf(name));
        Bytes kept = name.copy();
        changed.put(kept, user);
        long rightsHash =
                user.map(one -> hashOfRights(one.rights(kept).encoded())).orElse(0L);
        unindex(kept);
        byHash.add(new Change(hashOfName(kept), kept, user.orElse(null), rightsHash));
    }

    private void unindex(Bytes name) {
        byHash.remove(new Change(hashOfName(name), name, null, 0));
    }

    private void charge(long more) {
        memoryBytes += more;
        account.accept(more);
    }

    private long memoryOf(Bytes name) {
        Optional<AclUser> old = changed.get(name);
        return old == null ? 0 : memoryOf(name, old);
    }

    private static long memoryOf(Bytes name, Optional<AclUser> user) {
        return user.map(AclUser::memoryBytes).orElse(0L) + name.length();
    }

    private long sizeOf(Bytes name) {
        Optional<AclUser> old = changed.get(name);
        return old == null ? 0 : sizeOf(name, old);
    }

    private static long sizeOf(Bytes name, Optional<AclUser> user) {
        return user.map(AclUser::size).orElse(0L) + name.length();
    }

    /** A copy that later changes do not affect. */
    public AclUsers copy() {
        AclUsers copy = new AclUsers();
        copy.changed.putAll(changed);
        copy.byHash.addAll(byHash);
        copy.configuredNames.addAll(configuredNames);
        copy.version = version;
        copy.bytes = bytes;
        copy.memoryBytes = memoryBytes;
        return copy;
    }

    public boolean isEmpty() {
        return changed.isEmpty() && version == 0;
    }

    public void writeTo(ByteWriter out) {
        out.varint(changed.size() + (version > 0 ? 1 : 0));
        if (version > 0) {
            out.bytes(Bytes.EMPTY);
            out.u8(VERSION_ITEM);
            out.varint(version);
        }
        changed.forEach((name, user) -> {
            out.bytes(name);
            out.u8(user.isPresent() ? 1 : 0);
            user.ifPresent(one -> one.writeTo(out));
        });
        out.varint(configuredNames.size());
        configuredNames.forEach(out::bytes);
    }

    public static AclUsers readFrom(ByteReader in) {
        AclUsers users = new AclUsers();
        for (int left = in.count(); left > 0; left--) {
            Bytes name = in.bytes();
            int flag = in.u8();
            if (flag == VERSION_ITEM) {
                users.version = in.varint();
            } else {
                users.set(name, flag == 1 ? Optional.of(AclUser.readFrom(in)) : Optional.empty());
            }
        }
        for (int left = in.count(); left > 0; left--) {
            users.configuredNames.add(in.bytes().copy());
        }
        return users;
    }

    /** Encodes the configured users, to attach them to a command; replicas must not use their own configuration. */
    public static Bytes encoded(Map<Bytes, AclUser> configured) {
        AclUsers users = new AclUsers();
        configured.forEach((name, user) -> users.set(name, Optional.of(user)));
        return users.encoded();
    }

    /** Encodes these users for {@link #readFrom}. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(256);
        writeTo(out);
        return out.toBytes();
    }

    /** Decodes the result of {@link #encoded(Map)}; empty input gives no users. */
    public static Map<Bytes, AclUser> configuredIn(Bytes encoded) {
        return encoded.isEmpty() ? Map.of() : readFrom(new ByteReader(encoded)).all(Map.of());
    }

    /** Extends the result of {@link #encoded(Map)} by the SCRAM keys of a command's passwords, by digest. */
    public static Bytes withScramKeys(Bytes encoded, Map<String, Bytes> keys) {
        ByteWriter out = new ByteWriter(encoded.length() + 256);
        readFrom(new ByteReader(encoded)).writeTo(out);
        out.varint(keys.size());
        new TreeMap<>(keys).forEach((digest, one) -> {
            out.bytes(Bytes.of(digest));
            out.bytes(one);
        });
        return out.toBytes();
    }

    /** Decodes what {@link #withScramKeys} has added, if anything. */
    public static Map<String, Bytes> scramKeysIn(Bytes encoded) {
        Map<String, Bytes> keys = new TreeMap<>();
        if (!encoded.isEmpty()) {
            ByteReader in = new ByteReader(encoded);
            var _ = readFrom(in);
            for (int left = in.remaining() > 0 ? in.count() : 0; left > 0; left--) {
                keys.put(in.bytes().toString(), in.bytes().copy());
            }
        }
        return keys;
    }
}
