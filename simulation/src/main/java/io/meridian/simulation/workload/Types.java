// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A client that appends each value to a list and, in the same script, to a key of every other type. Any state of the
 * database must therefore have the same values in all of them, whatever has failed over or has been restored.
 */
final class Types {
    /**
     * Lua for one type, with its key {@code k}, a value {@code v}, that value's position {@code n} from 1, and the
     * list's length {@code total}.
     *
     * @param has whether the key has the value
     * @param isWhole whether it has no others
     */
    private record Type(String name, String add, String has, String isWhole) {}

    private static final List<Type> ALL = List.of(
            new Type(
                    "keys",
                    "r('SET', k..v, v:rep(1 + n % 5 * 40))"
                            + " if ARGV[2] == '1' and n % 2 == 0 then r('EXPIRE', k..v, 90000) end",
                    "r('GET', k..v) == v:rep(1 + n % 5 * 40) and (ARGV[2] == '0' or (math.abs(r('TTL', k..v) - 90000) < 8000) == (n % 2 == 0))",
                    "true"),
            new Type(
                    "string",
                    "r('APPEND', k, v)",
                    "r('GET', k):find(v, 1, true)",
                    "r('STRLEN', k) == #table.concat(all)"),
            new Type("bitmap", "r('SETBIT', k, 9 * n, 1)", "r('GETBIT', k, 9 * n) == 1", "r('BITCOUNT', k) == total"),
            new Type("set", "r('SADD', k, v)", "r('SISMEMBER', k, v) == 1", "r('SCARD', k) == total"),
            new Type("zset", "r('ZADD', k, n, v)", "r('ZRANK', k, v) == n - 1", "r('ZCARD', k) == total"),
            new Type(
                    "hash",
                    "r('HSET', k, v, n) if n % 2 == 0 then r('HEXPIRE', k, 90000, 'FIELDS', 1, v) end",
                    "r('HGET', k, v) == tostring(n) and (r('HTTL', k, 'FIELDS', 1, v)[1] > 0) == (n % 2 == 0)",
                    "r('HLEN', k) == total"),
            new Type(
                    "stream",
                    "if n == 1 then r('XGROUP', 'CREATE', k, 'g', 0, 'MKSTREAM') end r('XADD', k, n..'-1', 'v', v) r('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', k, '>')",
                    "r('XRANGE', k, n, n)[1][2][2] == v",
                    "r('XLEN', k) == total and r('XPENDING', k, 'g')[1] == total"),
            new Type(
                    "json",
                    "r('JSON.SET', k, '$', '[]', 'NX') r('JSON.ARRAPPEND', k, '$', cjson.encode(v))",
                    "r('JSON.GET', k, '$['..(n - 1)..']') == cjson.encode({v})",
                    "r('JSON.ARRLEN', k) == total"),
            new Type("array", "r('ARINSERT', k, v)", "r('ARGET', k, n - 1) == v", "r('ARCOUNT', k) == total"),
            new Type("series", "r('TS.ADD', k, n, #v)", "#r('TS.RANGE', k, n, n) == 1", "r('TS.GET', k)[1] == total"),
            new Type(
                    "vectors",
                    "r('VADD', k, 'VALUES', 2, math.cos(n), math.sin(n), v, 'NOQUANT')",
                    "math.abs(r('VEMB', k, v)[1] - math.cos(n)) < 0.01",
                    "r('VCARD', k) == total"),
            new Type("bloom", "r('BF.ADD', k, v)", "r('BF.EXISTS', k, v) == 1", "true"),
            new Type("cuckoo", "r('CF.ADD', k, v)", "r('CF.EXISTS', k, v) == 1", "true"),
            new Type(
                    "counts",
                    "if n == 1 then r('CMS.INITBYDIM', k, 50, 2) end r('CMS.INCRBY', k, v, 1)",
                    "r('CMS.QUERY', k, v)[1] >= 1",
                    "r('CMS.INFO', k)[6] == total"),
            new Type(
                    "top",
                    "if n == 1 then r('TOPK.RESERVE', k, 3) end r('TOPK.INCRBY', k, 'same', 1)",
                    "true",
                    "r('TOPK.COUNT', k, 'same')[1] == total"),
            new Type(
                    "digest",
                    "if n == 1 then r('TDIGEST.CREATE', k) end r('TDIGEST.ADD', k, n)",
                    "true",
                    "tonumber(r('TDIGEST.MAX', k)) == total"),
            new Type("hyperloglog", "r('PFADD', k, v)", "true", "math.abs(r('PFCOUNT', k) - total) <= 2 + total / 20"),
            // Only the digests compare this, which depends on an entry's time and random seed.
            new Type(
                    "chance",
                    "r('SADD', k, v, v..'a', v..'b') r('SADD', k, r('SPOP', k)..r('TIME')[2]..math.random(99)) r('SPOP', k, 2) r('XADD', k..'s', 'MAXLEN', 3, '*', 'v', v)"
                            + " r('SET', k..'r', r('SRANDMEMBER', k) or '', 'PX', 500) r('TS.ADD', k..'t', '*', n, 'ON_DUPLICATE', 'SUM')",
                    "true",
                    "true"));

    private static final String ADD =
            "local r, v = redis.call, ARGV[1] local n = r('RPUSH', KEYS[1], v) " + forEachType(Type::add) + "return n";

    /** Checks each value whose position is a multiple of the argument, and the last one. Returns what is wrong. */
    private static final String CHECK =
            """
            local r, wrong = redis.call, {}
            local all = r('LRANGE', KEYS[1], 0, -1)
            local total = #all
            local function check(what, test)
              local ok, holds = pcall(test)
              local problem = not ok and tostring(holds.err or holds) or ''
              if problem:find('MISCONF') or problem:find('BUSY') then error(holds) end
              if not ok or not holds then wrong[#wrong + 1] = ok and what or what..': '..problem end
            end
            if total == 0 then return r('EXISTS', 't:set') == 0 and {} or {'the list'} end
            """ + forEachType(type -> """
                    check('the size of '..k, function() return %s end)
                    for n, v in ipairs(all) do
                      if n %% ARGV[1] == 0 or n == total then check(v..' in '..k, function() return %s end) end
                    end""".formatted(type.isWhole(), type.has())) + "return wrong";

    private Types() {}

    private static String forEachType(Function<Type, String> code) {
        return ALL.stream()
                .map(type -> "do local k = 't:" + type.name() + "' " + code.apply(type) + " end\n")
                .collect(Collectors.joining());
    }

    /** Whether keys get a TTL, which would let an eviction take them. */
    private static String ttlArgument(Session session) {
        return session.mayEvict() ? "0" : "1";
    }

    /** Makes one call. */
    static void use(Session session, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            var _ = check(session, random.nextInt(5, 20));
        } else {
            session.appendWith(ADD, Database.TYPED, ttlArgument(session));
        }
        session.requireNoScriptError();
    }

    /** Checks all values, and a search of the vectors. Returns false if the node has refused. */
    static boolean checkAll(Session session) {
        List<String> values = check(session, 1) ? session.peek(Database.TYPED) : List.of();
        if (!values.isEmpty()
                && session.call("VSIM", "t:vectors", "ELE", values.getLast(), "COUNT", "1000")
                        instanceof Answer.Value(List<?> found)
                && !found.containsAll(values)) {
            throw Invariant.INDEXES.violated(session + " finds only the vectors " + found + " of " + values);
        }
        return session.isHealthy();
    }

    private static boolean check(Session session, int stride) {
        if (!(session.call("EVAL_RO", CHECK, "1", Database.TYPED, Integer.toString(stride), ttlArgument(session))
                instanceof Answer.Value(List<?> wrong))) {
            return false;
        }
        if (!wrong.isEmpty()) {
            throw Invariant.VALUES.violated(session + " has lost or changed " + wrong);
        }
        return true;
    }
}
