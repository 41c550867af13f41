// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * XDELEX and XACKDEL, which delete entries and control what happens to their references in consumer groups (t_stream.c,
 * xdelexCommand and xackdelCommand).
 *
 * <p>As in Redis, the IDs are parsed last.
 */
final class Deletion {
    private static final Reply.Failure BAD_COUNT = new Reply.Failure("ERR Number of IDs must be a positive integer");
    private static final Reply.Failure WRONG_COUNT =
            new Reply.Failure("ERR The `numids` parameter must match the number of arguments");
    private static final Reply.Failure NO_IDS = new Reply.Failure("ERR IDS option is required");

    private static final Reply NOT_FOUND = Reply.Int.of(-1);
    private static final Reply DELETED = Reply.Int.of(1);
    private static final Reply STILL_REFERENCED = Reply.Int.of(2);

    private final DeletePolicy references;
    private final List<Bytes> idArgs;

    private Deletion(ArgReader options) {
        DeletePolicy given = null;
        List<Bytes> counted = List.of();
        while (options.hasNext()) {
            DeletePolicy before = given;
            given = DeletePolicy.take(options, before);
            if (given != before) {
                continue;
            }
            if (!options.take("IDS", 1)) {
                throw Errors.syntax();
            }
            counted = options.countedKeys(BAD_COUNT, BAD_COUNT, WRONG_COUNT);
        }
        if (counted.isEmpty()) {
            throw new CommandException(NO_IDS);
        }
        this.references = given == null ? DeletePolicy.KEEPREF : given;
        this.idArgs = counted;
    }

    private List<StreamId> ids() {
        return idArgs.stream().map(StreamId::parse).toList();
    }

    /** The reply if the key or group is missing. The IDs are not validated in that case. */
    private Reply allNotFound() {
        return new Reply.Array(Collections.nCopies(idArgs.size(), NOT_FOUND));
    }

    static Mutation delete(Args args) {
        Bytes key = args.bytesAt(1);
        LateOptions<Deletion> options = LateOptions.of(() -> new Deletion(new ArgReader(args, 2)));
        return (keys, _) -> {
            Optional<StreamValue> stream = keys.findToChange(key, StreamValue.class);
            Deletion request = options.checked();
            if (stream.isEmpty()) {
                return request.allNotFound();
            }
            List<StreamId> ids = request.ids();
            GroupReferences groups = new GroupReferences(keys, stream.get(), request.references, ids);
            List<Reply> replies = new ArrayList<>(ids.size());
            boolean isChanged = groups.hasRemovedReferences;
            keys.event(KeyEvent.NONE);
            for (StreamId id : ids) {
                boolean isNeeded = groups.needed.contains(id);
                boolean isDeleted = !isNeeded && stream.get().remove(id);
                if (isDeleted) {
                    isChanged = true;
                    keys.event(KeyEvent.XDEL);
                }
                replies.add(isNeeded ? STILL_REFERENCED : isDeleted ? DELETED : NOT_FOUND);
            }
            if (isChanged) {
                keys.changed(key);
            }
            return new Reply.Array(replies);
        };
    }

    static Mutation acknowledge(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = args.bytesAt(2);
        LateOptions<Deletion> options = LateOptions.of(() -> new Deletion(new ArgReader(args, 3)));
        return (keys, _) -> {
            Optional<StreamValue> found = keys.findToChange(key, StreamValue.class);
            Deletion request = options.checked();
            ConsumerGroup group = found.map(some -> some.groups().get(name)).orElse(null);
            if (group == null) {
                return request.allNotFound();
            }
            List<StreamId> ids = request.ids();
            StreamValue stream = found.orElseThrow();
            List<Boolean> wasPending = ids.stream().map(group::removePending).toList();
            if (!wasPending.contains(true)) {
                return request.allNotFound();
            }
            List<StreamId> acknowledged = new ArrayList<>();
            for (int i = 0; i < ids.size(); i++) {
                if (wasPending.get(i)) {
                    acknowledged.add(ids.get(i));
                }
            }
            GroupReferences groups = new GroupReferences(keys, stream, request.references, acknowledged);
            keys.event(KeyEvent.NONE);
            List<Reply> replies = new ArrayList<>(ids.size());
            for (int i = 0; i < ids.size(); i++) {
                boolean isNeeded = groups.needed.contains(ids.get(i));
                // Redis reports an entry as deleted even if it was already gone.
                if (wasPending.get(i) && !isNeeded && stream.remove(ids.get(i))) {
                    keys.event(KeyEvent.XDEL);
                }
                replies.add(!wasPending.get(i) ? NOT_FOUND : isNeeded ? STILL_REFERENCED : DELETED);
            }
            stream.changed(group);
            keys.changed(key);
            return new Reply.Array(replies);
        };
    }

    /**
     * Applies DELREF or ACKED to the entries to delete: removes their references, or finds those that a group still
     * needs.
     */
    private static final class GroupReferences {
        final TreeSet<StreamId> needed = new TreeSet<>();
        boolean hasRemovedReferences;

        GroupReferences(Keyspace keys, StreamValue stream, DeletePolicy references, List<StreamId> ids) {
            if (references == DeletePolicy.KEEPREF) {
                return;
            }
            PendingReferences holders = new PendingReferences(stream.groups().values(), keys);
            for (StreamId id : new TreeSet<>(ids)) {
                if (references == DeletePolicy.DELREF) {
                    hasRemovedReferences |= holders.removeFromAll(id);
                } else if (holders.isNeeded(id)) {
                    needed.add(id);
                }
            }
            if (hasRemovedReferences) {
                stream.groups().values().forEach(stream::changed);
            }
        }
    }
}
