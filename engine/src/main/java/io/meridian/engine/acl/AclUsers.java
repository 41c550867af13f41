// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The users of a database that ACL SETUSER or ACL DELUSER has changed: replicated with its keys. All others are as the
 * configuration has them, so callers pass the configuration's users in.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class AclUsers {
    /**
     * A number that no numbered database has. With an empty key it stands for the users where one waits for keys to
     * change.
     */
    public static final int NUMBER = -1;

    /** The user of a client that gives no name. */
    public static final Bytes DEFAULT = Bytes.of("default");

    /** The users of a database where none was changed. Never changed itself. */
    public static final AclUsers NONE = new AclUsers();

    private static final long BYTES_MAX = 16L << 20;
    private static final Reply.Failure FULL =
            FailureKind.OOM.failure("the users of this database take more than 16 MiB: ACL DELUSER removes some");

    // By name; empty for a removed user, which hides the configuration's user of that name.
    private final NavigableMap<Bytes, Optional<AclUser>> changed = new TreeMap<>();
    // The changed users that some node's configuration has, or had; the nodes' configurations may differ.
    private final NavigableSet<Bytes> configuredNames = new TreeSet<>();
    private long bytes;

    /** A user; empty where there is none. */
    public Optional<AclUser> find(Bytes name, Map<Bytes, AclUser> configured) {
        Optional<AclUser> known = changed.get(name);
        return known == null ? Optional.ofNullable(configured.get(name)) : known;
    }

    /** All users, changed or not, by name. */
    public NavigableMap<Bytes, AclUser> all(Map<Bytes, AclUser> configured) {
        NavigableMap<Bytes, AclUser> all = new TreeMap<>(configured);
        changed.forEach((name, user) -> user.ifPresentOrElse(one -> all.put(name, one), () -> all.remove(name)));
        return all;
    }

    /** Adds a user, or puts it in the place of an earlier one; refuses it where there is no room. */
    public void put(Bytes name, AclUser user, Map<Bytes, AclUser> configured) {
        long more = sizeOf(name, Optional.of(user)) - sizeOf(name);
        if (more > 0 && bytes + more > BYTES_MAX) {
            throw new CommandException(FULL);
        }
        noteIn(configured, name);
        set(name, Optional.of(user));
    }

    /** Removes a user; false where there is none. */
    public boolean remove(Bytes name, Map<Bytes, AclUser> configured) {
        if (find(name, configured).isEmpty()) {
            return false;
        }
        noteIn(configured, name);
        if (configuredNames.contains(name)) {
            set(name, Optional.empty());
        } else {
            bytes -= sizeOf(name);
            changed.remove(name);
        }
        return true;
    }

    private void noteIn(Map<Bytes, AclUser> configured, Bytes name) {
        if (configured.containsKey(name)) {
            configuredNames.add(name.copy());
        }
    }

    private void set(Bytes name, Optional<AclUser> user) {
        bytes += sizeOf(name, user) - sizeOf(name);
        changed.put(name.copy(), user);
    }

    private long sizeOf(Bytes name) {
        Optional<AclUser> old = changed.get(name);
        return old == null ? 0 : sizeOf(name, old);
    }

    private static long sizeOf(Bytes name, Optional<AclUser> user) {
        return user.map(one -> (long) one.text().length()).orElse(0L) + name.length();
    }

    /** A copy that later changes do not reach. */
    public AclUsers copy() {
        AclUsers copy = new AclUsers();
        copy.changed.putAll(changed);
        copy.configuredNames.addAll(configuredNames);
        copy.bytes = bytes;
        return copy;
    }

    public boolean isEmpty() {
        return changed.isEmpty();
    }

    public void writeTo(ByteWriter out) {
        out.varint(changed.size());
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
            users.set(name, in.u8() == 1 ? Optional.of(AclUser.readFrom(in)) : Optional.empty());
        }
        for (int left = in.count(); left > 0; left--) {
            users.configuredNames.add(in.bytes().copy());
        }
        return users;
    }

    /** The configuration's users, as they go with a command to the replicas, which have none of their own. */
    public static Bytes encoded(Map<Bytes, AclUser> configured) {
        AclUsers users = new AclUsers();
        configured.forEach((name, user) -> users.set(name, Optional.of(user)));
        return users.encoded();
    }

    /** These users as bytes of their own, for {@link #readFrom}. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(256);
        writeTo(out);
        return out.toBytes();
    }

    /** The users that {@link #encoded(Map)} wrote; none for no bytes. */
    public static Map<Bytes, AclUser> configuredIn(Bytes encoded) {
        return encoded.isEmpty() ? Map.of() : readFrom(new ByteReader(encoded)).all(Map.of());
    }
}
