// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** ZADD and ZINCRBY (t_zset.c, zaddGenericCommand and zsetAdd). */
public final class ZaddCommand {
    private static final Reply.Failure NX_AND_XX =
            new Reply.Failure("ERR XX and NX options at the same time are not compatible");
    private static final Reply.Failure GT_LT_NX_CONFLICT =
            new Reply.Failure("ERR GT, LT, and/or NX options at the same time are not compatible");
    private static final Reply.Failure ONE_INCREMENT =
            new Reply.Failure("ERR INCR option supports a single increment-element pair");
    private static final Reply.Failure NOT_A_NUMBER = new Reply.Failure("ERR resulting score is not a number (NaN)");

    private final Bytes key;
    private final List<Double> scores = new ArrayList<>();
    private final List<Bytes> members = new ArrayList<>();
    private boolean onlyNew;
    private boolean onlyExisting;
    private boolean onlyGreater;
    private boolean onlyLess;
    private boolean countsChanges;
    private boolean increments;

    private ZaddCommand(Args args, boolean increments) {
        this.key = args.bytesAt(1);
        this.increments = increments;
        ArgReader reader = new ArgReader(args, 2);
        while (takeOption(reader)) {}
        int left = reader.remaining();
        if (left == 0 || left % 2 != 0) {
            throw Errors.syntax();
        }
        if (onlyNew && onlyExisting) {
            throw new CommandException(NX_AND_XX);
        }
        if ((onlyGreater && onlyLess) || (onlyNew && (onlyGreater || onlyLess))) {
            throw new CommandException(GT_LT_NX_CONFLICT);
        }
        if (this.increments && left > 2) {
            throw new CommandException(ONE_INCREMENT);
        }
        while (reader.hasNext()) {
            scores.add(Numbers.asDouble(reader.next()).orElseThrow(() -> new CommandException(Errors.NOT_A_FLOAT)));
            members.add(reader.next());
        }
    }

    private boolean takeOption(ArgReader reader) {
        if (reader.take("NX")) {
            onlyNew = true;
        } else if (reader.take("XX")) {
            onlyExisting = true;
        } else if (reader.take("GT")) {
            onlyGreater = true;
        } else if (reader.take("LT")) {
            onlyLess = true;
        } else if (reader.take("CH")) {
            countsChanges = true;
        } else if (reader.take("INCR")) {
            increments = true;
        } else {
            return false;
        }
        return true;
    }

    public static Mutation add(Args args) {
        return new ZaddCommand(args, false)::run;
    }

    static Mutation increment(Args args) {
        return new ZaddCommand(args, true)::run;
    }

    private Reply run(Keyspace keys, EntryContext at) {
        Optional<SortedSetValue> old = keys.findToChange(key, SortedSetValue.class);
        if (old.isEmpty() && onlyExisting) {
            return increments ? Reply.NIL : Reply.ZERO;
        }
        SortedSetValue set = old.orElseGet(() -> new SortedSetValue(at.seed()));
        String encoding = members.size() > SortedSetValue.LISTPACK_MEMBERS_MAX ? set.encodingName() : "";
        set.expect(members.size());
        int added = 0;
        int changed = 0;
        Reply incrementReply = Reply.NIL;
        for (int i = 0; i < members.size(); i++) {
            Bytes member = members.get(i);
            double before = set.score(member);
            boolean isNew = Double.isNaN(before);
            double score = increments && !isNew ? before + scores.get(i) : scores.get(i);
            if (isNew ? onlyExisting : onlyNew) {
                continue;
            }
            if (Double.isNaN(score)) {
                throw new CommandException(NOT_A_NUMBER);
            }
            if (!isNew && ((onlyLess && score >= before) || (onlyGreater && score <= before))) {
                continue;
            }
            incrementReply = new Reply.Real(score);
            if (isNew || score != before) {
                added += set.put(member, score) ? 1 : 0;
                changed++;
            }
        }
        if (changed > 0) {
            keys.event(increments ? KeyEvent.ZINCR : KeyEvent.ZADD);
            keys.store(key, old, set);
        } else if (!encoding.isEmpty() && !encoding.equals(set.encodingName())) {
            // No member changed, but naming so many changed the encoding.
            keys.event(KeyEvent.NONE);
            keys.store(key, old, set);
        }
        return increments ? incrementReply : Reply.Int.of(countsChanges ? changed : added);
    }
}
