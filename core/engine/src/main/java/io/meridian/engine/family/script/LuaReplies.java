// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.runtime.LuaTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts between replies and Lua values as Redis does (script_lua.c, redisProtocolToLuaType and
 * luaReplyToRedisReply).
 *
 * <p>Both directions are charged to the script's budget, because a table can contain itself many times.
 */
final class LuaReplies {
    /** The maximum reply depth that the log and forwarding can carry, even inside a transaction. */
    private static final int DEPTH_MAX = 128;

    /** The approximate overhead of a reply beyond its content. */
    private static final int REPLY_BYTES = 48;

    /** The reply size limit does not apply to status and error replies, so scripts must not create long ones. */
    private static final int LINE_BYTES_MAX = 4096;

    private static final Reply.Failure TOO_DEEP = new Reply.Failure("ERR reached lua stack limit");

    private static final LuaString ERR = LuaString.of("err");
    private static final LuaString OK = LuaString.of("ok");
    private static final LuaString DOUBLE = LuaString.of("double");
    private static final LuaString BIG_NUMBER = LuaString.of("big_number");
    private static final LuaString VERBATIM = LuaString.of("verbatim_string");
    private static final LuaString FORMAT = LuaString.of("format");
    private static final LuaString STRING = LuaString.of("string");
    private static final LuaString MAP = LuaString.of("map");
    private static final LuaString SET = LuaString.of("set");

    private final Lua lua;

    LuaReplies(Lua lua) {
        this.lua = lua;
    }

    /** The value that {@code redis.call} returns for a reply: RESP3 after {@code redis.setresp(3)}, otherwise RESP2. */
    @Nullable
    Object toLua(Reply reply, boolean isResp3) {
        return switch (reply) {
            case Reply.Status status -> field(OK, string(Bytes.of(status.text())));
            case Reply.Failure failure -> field(ERR, string(failure.bytes()));
            case Reply.Int number -> (double) number.value();
            case Reply.Bulk bulk -> string(bulk.bytes());
            case Reply.Nil _, Reply.NilArray _ -> isResp3 ? null : false;
            case Reply.Array array -> list(array.items(), isResp3);
            case Reply.Push push -> list(push.items(), isResp3);
            case Reply.Members members -> isResp3 ? set(members.items()) : list(members.items(), false);
            case Reply.Pairs pairs -> isResp3 ? map(pairs.keysAndValues()) : list(pairs.keysAndValues(), false);
            case Reply.Tuples tuples ->
                isResp3 ? tuples(tuples.keysAndValues(), true) : list(tuples.keysAndValues(), false);
            case Reply.Streams streams ->
                isResp3 ? map(streams.keysAndValues()) : tuples(streams.keysAndValues(), false);
            case Reply.Real real -> {
                lua.budget().spendFormatting(real.value());
                yield real(real.value(), Bytes.of(Numbers.format(real.value())), isResp3);
            }
            case Reply.Decimal decimal ->
                real(Numbers.asSaturatedDouble(decimal.digits()).orElse(0), decimal.digits(), isResp3);
            case Reply.Truth truth -> isResp3 ? (Object) truth.value() : (Object) (truth.value() ? 1.0 : 0.0);
            case Reply.Verbatim text -> isResp3 ? verbatim(text) : string(text.bytes());
            case Reply.ByProtocol both -> toLua(isResp3 ? both.resp3() : both.resp2(), isResp3);
        };
    }

    private LuaString string(Bytes bytes) {
        lua.budget().allocate(REPLY_BYTES + bytes.length());
        return LuaString.wrap(bytes.toArray());
    }

    private LuaTable field(LuaString name, @Nullable Object value) {
        LuaTable table = new LuaTable(lua.budget(), 0, 1);
        table.set(name, value);
        return table;
    }

    private LuaTable list(List<Reply> items, boolean isResp3) {
        LuaTable table = new LuaTable(lua.budget(), items.size(), 0);
        for (int i = 0; i < items.size(); i++) {
            table.setAt(i + 1, toLua(items.get(i), isResp3));
        }
        return table;
    }

    private LuaTable map(List<Reply> keysAndValues) {
        LuaTable map = new LuaTable(lua.budget(), 0, keysAndValues.size() / 2);
        for (int i = 0; i + 1 < keysAndValues.size(); i += 2) {
            map.set(toLua(keysAndValues.get(i), true), toLua(keysAndValues.get(i + 1), true));
        }
        return field(MAP, map);
    }

    private LuaTable tuples(List<Reply> keysAndValues, boolean isResp3) {
        LuaTable table = new LuaTable(lua.budget(), keysAndValues.size() / 2, 0);
        for (int i = 0; i + 1 < keysAndValues.size(); i += 2) {
            table.setAt(i / 2 + 1, list(keysAndValues.subList(i, i + 2), isResp3));
        }
        return table;
    }

    private LuaTable set(List<Reply> items) {
        LuaTable set = new LuaTable(lua.budget(), 0, items.size());
        for (Reply item : items) {
            set.set(toLua(item, true), true);
        }
        return field(SET, set);
    }

    private Object real(double value, Bytes digits, boolean isResp3) {
        return isResp3 ? field(DOUBLE, value) : string(digits);
    }

    private LuaTable verbatim(Reply.Verbatim text) {
        LuaTable parts = new LuaTable(lua.budget(), 0, 2);
        parts.set(STRING, string(text.bytes()));
        parts.set(FORMAT, LuaString.of(text.format()));
        return field(VERBATIM, parts);
    }

    /** Converts a script's return value into the client's reply. */
    Reply toReply(@Nullable Object value, boolean isResp3) {
        return toReply(value, isResp3, 0);
    }

    private Reply toReply(@Nullable Object value, boolean isResp3, int depth) {
        lua.budget().allocate(REPLY_BYTES);
        return switch (value) {
            case LuaString string -> new Reply.Bulk(Bytes.of(string.bytes()));
            case Double number -> Reply.Int.of(Call.toInteger(number));
            case Boolean truth -> isResp3 ? new Reply.Truth(truth) : truth ? Reply.ONE : Reply.NIL;
            case LuaTable table -> depth < DEPTH_MAX ? ofTable(table, isResp3, depth + 1) : TOO_DEEP;
            case null, default -> Reply.NIL;
        };
    }

    /** Checks the fields that make a table something other than an array reply, in the same order as Redis. */
    private Reply ofTable(LuaTable table, boolean isResp3, int depth) {
        if (table.get(ERR) instanceof LuaString line) {
            return Reply.Failure.ofScript(Errors.quoting("", truncateAndCharge(line), ""));
        }
        if (table.get(OK) instanceof LuaString text) {
            Bytes status = truncateAndCharge(text).beforeZero();
            return new Reply.Status(status.toString().replace('\r', ' ').replace('\n', ' '));
        }
        if (table.get(DOUBLE) instanceof Double number) {
            return new Reply.Real(number);
        }
        if (table.get(BIG_NUMBER) instanceof LuaString digits) {
            return new Reply.Bulk(Bytes.of(digits.bytes()));
        }
        if (table.get(VERBATIM) instanceof LuaTable text
                && text.get(FORMAT) instanceof LuaString format
                && text.get(STRING) instanceof LuaString string) {
            return new Reply.Verbatim((format + "   ").substring(0, 3), Bytes.of(string.bytes()));
        }
        if (table.get(MAP) instanceof LuaTable map) {
            List<Reply> pairs = new ArrayList<>();
            for (Object key = map.nextKey(null); key != null; key = map.nextKey(key)) {
                pairs.add(toReply(key, isResp3, depth));
                pairs.add(toReply(map.get(key), isResp3, depth));
            }
            return new Reply.Pairs(pairs);
        }
        if (table.get(SET) instanceof LuaTable set) {
            List<Reply> members = new ArrayList<>();
            for (Object key = set.nextKey(null); key != null; key = set.nextKey(key)) {
                members.add(toReply(key, isResp3, depth));
            }
            return new Reply.Members(members);
        }
        List<Reply> items = new ArrayList<>();
        for (Object item = table.getAt(1); item != null; item = table.getAt(items.size() + 1)) {
            items.add(toReply(item, isResp3, depth));
        }
        return new Reply.Array(items);
    }

    /** Truncates a string with {@link #truncate}, and charges the script for the copy. */
    private Bytes truncateAndCharge(LuaString text) {
        Bytes line = truncate(text);
        lua.budget().allocate(line.length());
        return line;
    }

    /** Truncates a string to the maximum length of a status or error reply. */
    static Bytes truncate(LuaString text) {
        Bytes all = Bytes.of(text.bytes());
        return all.slice(0, Math.min(all.length(), LINE_BYTES_MAX));
    }
}
