// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import static io.meridian.engine.command.Family.HASH;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.keyspace.KeyspaceView.NEVER;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The hash field expiry commands: HEXPIRE, HTTL, HPERSIST and their variants, with HGETEX, HSETEX and HGETDEL. */
public final class FieldExpiryCommands {
    public static final List<Command> ALL = List.of(
            HASH.write("HEXPIRE", -6, key(1, RW, UPDATE), "7.4.0", args -> expire("HEXPIRE", args, true, false), FAST),
            HASH.write(
                            "HPEXPIRE",
                            -6,
                            key(1, RW, UPDATE),
                            "7.4.0",
                            args -> expire("HPEXPIRE", args, false, false),
                            FAST)
                    .withEvent(KeyEvent.HEXPIRE),
            HASH.write(
                            "HEXPIREAT",
                            -6,
                            key(1, RW, UPDATE),
                            "7.4.0",
                            args -> expire("HEXPIREAT", args, true, true),
                            FAST)
                    .withEvent(KeyEvent.HEXPIRE),
            HASH.write(
                            "HPEXPIREAT",
                            -6,
                            key(1, RW, UPDATE),
                            "7.4.0",
                            args -> expire("HPEXPIREAT", args, false, true),
                            FAST)
                    .withEvent(KeyEvent.HEXPIRE),
            HASH.write("HPERSIST", -5, key(1, RW, UPDATE), "7.4.0", FieldExpiryCommands::persist, FAST),
            HASH.read("HTTL", -5, key(1, RO, ACCESS), "7.4.0", args -> remaining("HTTL", args, true, false), FAST),
            HASH.read("HPTTL", -5, key(1, RO, ACCESS), "7.4.0", args -> remaining("HPTTL", args, false, false), FAST),
            HASH.read(
                    "HEXPIRETIME",
                    -5,
                    key(1, RO, ACCESS),
                    "7.4.0",
                    args -> remaining("HEXPIRETIME", args, true, true),
                    FAST),
            HASH.read(
                    "HPEXPIRETIME",
                    -5,
                    key(1, RO, ACCESS),
                    "7.4.0",
                    args -> remaining("HPEXPIRETIME", args, false, true),
                    FAST),
            HASH.write("HGETDEL", -5, key(1, RW, ACCESS, DELETE), "8.0.0", FieldExpiryCommands::getAndDelete, FAST)
                    .withEvent(KeyEvent.HDEL),
            HASH.write("HGETEX", -5, key(1, RW, ACCESS, UPDATE), "8.0.0", FieldExpiryCommands::getAndExpire, FAST)
                    .withEvent(KeyEvent.HEXPIRE),
            HASH.write("HSETEX", -6, key(1, RW, UPDATE), "8.0.0", FieldExpiryCommands::setAndExpire, DENYOOM, FAST)
                    .withEvent(KeyEvent.HSET));

    private static final long MILLIS = 1000;
    // Per-field replies.
    private static final Reply.Int NO_FIELD = new Reply.Int(-2);
    private static final Reply.Int NO_EXPIRY = new Reply.Int(-1);
    private static final Reply.Int DELETED = new Reply.Int(2);

    private FieldExpiryCommands() {}

    /** A change that a command applies to each field in turn. */
    @FunctionalInterface
    private interface Change {
        /** Changes one field and appends its reply. Returns whether the hash changed. */
        boolean of(Bytes field, HashValue hash, long expiryMillis, long nowMillis, List<Reply> replies);
    }

    /** Applies a change to each named field. If the key is missing, every field gets the same reply. */
    private static Mutation changeEach(FieldRequest request, Reply withoutHash, Change change) {
        return (keys, at) -> {
            Optional<HashValue> found = keys.findToChange(request.key(), HashValue.class);
            long expiry = request.checkedExpiry(keys);
            if (found.isEmpty()) {
                return forEach(request, withoutHash);
            }
            boolean changesEncoding =
                    (expiry != NEVER || request.persists()) && found.get().enableExpiry();
            boolean changes = false;
            List<Reply> replies = new ArrayList<>(request.fields().size());
            for (Bytes field : request.fields()) {
                changes |= change.of(field, found.get(), expiry, keys.expiryCutoffMillis(), replies);
            }
            if (!changes) {
                keys.event(KeyEvent.NONE);
            } else if (request.persists()) {
                keys.event(KeyEvent.HPERSIST);
            } else if (expiry <= keys.expiryCutoffMillis()) {
                keys.event(KeyEvent.HDEL);
            }
            if (changes || changesEncoding) {
                keys.changed(request.key());
            }
            return new Reply.Array(replies);
        };
    }

    private static Mutation expire(String command, Args args, boolean inSeconds, boolean isAbsolute) {
        FieldRequest request = FieldRequest.ofExpire(command, args, inSeconds, isAbsolute);
        return changeEach(request, NO_FIELD, (field, hash, expiry, now, replies) -> {
            boolean exists = hash.containsAt(field, now);
            boolean changes = exists && request.condition().allows(hash.expiryOf(field), expiry);
            if (changes) {
                replies.add(hash.expire(field, expiry, now) ? Reply.ONE : DELETED);
            } else {
                replies.add(exists ? Reply.ZERO : NO_FIELD);
            }
            return changes;
        });
    }

    private static Mutation persist(Args args) {
        return changeEach(FieldRequest.of("HPERSIST", args), NO_FIELD, (field, hash, _, now, replies) -> {
            boolean exists = hash.containsAt(field, now);
            boolean changes = exists && hash.expiryOf(field) != NEVER;
            if (changes) {
                hash.setExpiry(field, NEVER);
            }
            replies.add(changes ? Reply.ONE : exists ? NO_EXPIRY : NO_FIELD);
            return changes;
        });
    }

    private static Query remaining(String command, Args args, boolean inSeconds, boolean isAbsolute) {
        FieldRequest request = FieldRequest.of(command, args);
        return keys -> {
            Optional<Fields> visible = HashCommands.visible(keys, request.key());
            request.check(keys);
            if (visible.isEmpty()) {
                return forEach(request, NO_FIELD);
            }
            long from = isAbsolute ? keys.aheadMillis() : keys.nowMillis();
            List<Reply> replies = new ArrayList<>(request.fields().size());
            for (Bytes field : request.fields()) {
                replies.add(
                        visible.get().contains(field)
                                ? expiryReply(visible.get().expiryOf(field), from, inSeconds)
                                : NO_FIELD);
            }
            return new Reply.Array(replies);
        };
    }

    /** The reply for a field's expiry. Seconds are rounded up, whereas for keys they are rounded to the nearest. */
    private static Reply expiryReply(long expiryMillis, long fromMillis, boolean inSeconds) {
        if (expiryMillis == NEVER) {
            return NO_EXPIRY;
        }
        long millis = expiryMillis - fromMillis;
        return new Reply.Int(inSeconds ? Math.ceilDiv(millis, MILLIS) : millis);
    }

    private static Mutation getAndDelete(Args args) {
        return changeEach(FieldRequest.of("HGETDEL", args), Reply.NIL, (field, hash, _, now, replies) -> {
            replies.add(valueAt(field, hash, now));
            return hash.removeUnlessExpired(field, now);
        });
    }

    private static Mutation getAndExpire(Args args) {
        FieldRequest request = FieldRequest.ofGet(args);
        return changeEach(request, Reply.NIL, (field, hash, expiry, now, replies) -> {
            replies.add(valueAt(field, hash, now));
            boolean changes = hash.containsAt(field, now)
                    && (expiry != NEVER || (request.persists() && hash.expiryOf(field) != NEVER));
            if (changes) {
                var _ = hash.expire(field, expiry, now);
            }
            return changes;
        });
    }

    private static Reply valueAt(Bytes field, HashValue hash, long nowMillis) {
        return HashCommands.bulkOrNil(hash.containsAt(field, nowMillis) ? hash.get(field) : null);
    }

    private static Mutation setAndExpire(Args args) {
        FieldRequest request = FieldRequest.ofSet(args);
        return (keys, at) -> {
            long expiry = request.checkedExpiry(keys);
            Optional<HashValue> found = keys.findToChange(request.key(), HashValue.class);
            List<Bytes> pairs = request.fields();
            if (request.isConditional() && !request.allows(countExisting(keys, found, pairs), pairs.size() / 2)) {
                return Reply.ZERO;
            }
            HashValue hash = found.orElseGet(() -> new HashValue(at.seed()));
            hash.expect(pairs.size() / 2);
            boolean expires = expiry != NEVER;
            if (expires) {
                var _ = hash.enableExpiry();
            }
            for (int i = 0; i < pairs.size(); i += 2) {
                var _ = hash.set(
                        pairs.get(i), pairs.get(i + 1), expires || request.keepsTtl(), keys.expiryCutoffMillis());
                if (expires) {
                    var _ = hash.expire(pairs.get(i), expiry, keys.expiryCutoffMillis());
                }
            }
            if (expiry <= keys.expiryCutoffMillis()) {
                keys.notifyEvent(request.key(), KeyEvent.HSET);
                keys.event(KeyEvent.HDEL);
                if (found.isEmpty()) {
                    keys.notifyEvent(request.key(), KeyEvent.HDEL);
                    keys.notifyEvent(request.key(), KeyEvent.DEL);
                }
            }
            keys.store(request.key(), found, hash);
            if (expiry != NEVER && expiry > keys.expiryCutoffMillis()) {
                keys.notifyEvent(request.key(), KeyEvent.HEXPIRE);
            }
            return Reply.ONE;
        };
    }

    /** Counts the fields in these field-value pairs that exist. */
    private static int countExisting(KeyspaceView keys, Optional<HashValue> hash, List<Bytes> pairs) {
        int count = 0;
        for (int i = 0; hash.isPresent() && i < pairs.size(); i += 2) {
            count += hash.get().containsAt(pairs.get(i), keys.expiryCutoffMillis()) ? 1 : 0;
        }
        return count;
    }

    /** A reply that repeats the same item for each field. */
    private static Reply forEach(FieldRequest request, Reply reply) {
        return new Reply.Array(Collections.nCopies(request.fields().size(), reply));
    }
}
