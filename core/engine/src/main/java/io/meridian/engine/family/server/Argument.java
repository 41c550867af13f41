// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import io.meridian.engine.Casing;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One argument of a command, or a group of them, as COMMAND DOCS describes it (server.c, addReplyCommandArgList).
 *
 * @param name unique among its siblings
 * @param displayText what a hint shows for a value
 * @param keySpecIndex the index among the command's key specs, or {@link #NO_KEY_SPEC}
 * @param token the literal word that comes first; empty if there is none
 * @param arguments the members of a block, or the alternatives of a choice
 */
record Argument(
        String name,
        Type type,
        String displayText,
        int keySpecIndex,
        String token,
        Set<Flag> flags,
        List<Argument> arguments) {
    static final int NO_KEY_SPEC = -1;

    enum Type {
        STRING,
        INTEGER,
        DOUBLE,
        KEY,
        PATTERN,
        UNIX_TIME,
        PURE_TOKEN,
        ONEOF,
        BLOCK;

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    enum Flag {
        OPTIONAL,
        MULTIPLE,
        /** The token is repeated with each value. */
        MULTIPLE_TOKEN
    }

    static Argument value(String name, Type type, int keySpecIndex) {
        return new Argument(name, type, name, keySpecIndex, "", EnumSet.noneOf(Flag.class), List.of());
    }

    static Argument pureToken(String token) {
        return value(Casing.lower(token), Type.PURE_TOKEN, NO_KEY_SPEC).withToken(token);
    }

    static Argument group(String name, Type type, List<Argument> arguments) {
        return new Argument(name, type, name, NO_KEY_SPEC, "", EnumSet.noneOf(Flag.class), arguments);
    }

    Argument withName(String other) {
        return new Argument(other, type, displayText, keySpecIndex, token, flags, arguments);
    }

    Argument withToken(String other) {
        return new Argument(name, type, displayText, keySpecIndex, other, flags, arguments);
    }

    Argument with(Flag flag) {
        Set<Flag> more = EnumSet.of(flag);
        more.addAll(flags);
        return new Argument(name, type, displayText, keySpecIndex, token, more, arguments);
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean isGroup() {
        return type == Type.ONEOF || type == Type.BLOCK;
    }

    /** An array with a map per argument, whose fields are in Redis' order. */
    static Reply reply(List<Argument> arguments) {
        return new Reply.Array(arguments.stream().map(Argument::asReply).toList());
    }

    private Reply asReply() {
        List<Reply> fields = new ArrayList<>();
        add(fields, "name", Reply.Bulk.of(name));
        add(fields, "type", Reply.Bulk.of(type.text()));
        if (!isGroup()) {
            add(fields, "display_text", Reply.Bulk.of(displayText));
        }
        if (keySpecIndex != NO_KEY_SPEC) {
            add(fields, "key_spec_index", Reply.Int.of(keySpecIndex));
        }
        if (!token.isEmpty()) {
            add(fields, "token", Reply.Bulk.of(token));
        }
        if (!flags.isEmpty()) {
            List<Reply> names = flags.stream()
                    .<Reply>map(flag -> new Reply.Status(flag.name().toLowerCase(Locale.ROOT)))
                    .toList();
            add(fields, "flags", new Reply.Members(names));
        }
        if (isGroup()) {
            add(fields, "arguments", reply(arguments));
        }
        return new Reply.Pairs(fields);
    }

    private static void add(List<Reply> fields, String field, Reply value) {
        fields.add(Reply.Bulk.of(field));
        fields.add(value);
    }
}
