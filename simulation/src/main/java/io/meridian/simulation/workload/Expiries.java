// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.simulation.cluster.Invariant;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Sets, extends and removes the TTLs of keys and hash fields at random. The same script records in a hash without any
 * TTL what each should be, so every state of the database can be checked by itself.
 */
final class Expiries {
    /** An item is a key {@code ttl:N}, or a field N of one of two hashes. Its expected expiry is 0 for none. */
    private static final String ITEMS = """
            local r = redis.call
            local time = r('TIME')
            local now = time[1] * 1000 + math.floor(time[2] / 1000)
            local function expiryOf(item)
              if item < 4 then return r('PEXPIRETIME', 'ttl:' .. item) end
              return r('HPEXPIRETIME', 'ttl:hash' .. item % 2, 'FIELDS', 1, item)[1]
            end
            """;

    private static final String CHANGE = ITEMS + """
            local item, change, at = tonumber(ARGV[1]), ARGV[2], now + ARGV[3]
            local key, exists = item < 4 and 'ttl:' .. item or 'ttl:hash' .. item % 2, expiryOf(item) ~= -2
            local value = string.rep('v', 300)
            if change == 'delete' then
              if item < 4 then r('DEL', key) else r('HDEL', key, item) end
              return r('HDEL', KEYS[1], item)
            end
            if change == 'set' or not exists then
              if item < 4 then r('SET', key, value) else r('HSET', key, item, value) end
            elseif change == 'persist' then
              if item < 4 then r('PERSIST', key) else r('HPERSIST', key, 'FIELDS', 1, item) end
            end
            if change ~= 'expire' then return r('HSET', KEYS[1], item, 0) end
            if item < 4 then r('PEXPIREAT', key, at) else r('HPEXPIREAT', key, at, 'FIELDS', 1, item) end
            return r('HSET', KEYS[1], item, at)""";

    /** Leaves out what expires within a second and a half, since replicas may differ about that. */
    private static final String CHECK = ITEMS + """
            local wrong, expected = {}, r('HGETALL', KEYS[1])
            for i = 1, #expected, 2 do
              local at, found = tonumber(expected[i + 1]), expiryOf(tonumber(expected[i]))
              local right = at == 0 and -1 or at > now and at or -2
              if math.abs(at - now) > 1500 and found ~= right then
                wrong[#wrong + 1] = string.format('item %s: %d instead of %d', expected[i], found, right)
              end
            end
            return wrong""";

    private static final List<String> CHANGES =
            List.of("expire", "expire", "expire", "expire", "set", "persist", "delete");
    private static final String EXPECTED = "ttl:expected";

    private Expiries() {}

    /** Makes one call. */
    static void use(Session session, SplittableRandom random) {
        if (random.nextBoolean()) {
            String change = CHANGES.get(session.draw("change of a TTL", CHANGES.size(), random));
            int millis = random.nextInt(100, random.nextBoolean() ? 3_000 : 20_000);
            var _ = session.call(
                    "EVAL",
                    CHANGE,
                    "1",
                    EXPECTED,
                    Integer.toString(random.nextInt(9)),
                    change,
                    Integer.toString(millis));
        } else if (session.call("EVAL_RO", CHECK, "1", EXPECTED) instanceof Answer.Value(List<?> wrong)
                && !wrong.isEmpty()
                && session.keepsTtls()) {
            throw Invariant.EXPIRY.violated(session + " has wrong expiry times: " + wrong);
        }
        session.requireNoScriptError();
    }
}
