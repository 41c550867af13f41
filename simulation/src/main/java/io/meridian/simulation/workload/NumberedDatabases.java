// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.simulation.cluster.Invariant;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Fills, flushes and swaps the numbered databases 1 and 2. The same script counts in database 0 what they should have.
 */
final class NumberedDatabases {
    private static final String COUNTS = "numbered:counts";

    private static final String CHANGE = """
        local r, change, number = redis.call, ARGV[1], ARGV[2]
        local one, two = r('HGET', KEYS[1], 1) or 0, r('HGET', KEYS[1], 2) or 0
        if change == 'swap' then
          r('SWAPDB', 1, 2)
          return r('HSET', KEYS[1], 1, two, 2, one)
        end
        local count = change == 'flush' and 0 or (number == '1' and one or two) + 1
        r('SELECT', number)
        if count == 0 then r('FLUSHDB') else r('SET', 'n:' .. count, string.rep('n', 300)) end
        r('SELECT', 0)
        return r('HSET', KEYS[1], number, count)""";

    private static final String CHECK = """
        local r, wrong = redis.call, {}
        local counts = r('HMGET', KEYS[1], 1, 2)
        for number = 1, 2 do
          r('SELECT', number)
          local count = tonumber(counts[number] or 0)
          for n = 1, count + 3 do
            if r('STRLEN', 'n:' .. n) ~= (n <= count and 300 or 0) then wrong[#wrong + 1] = number .. '/n:' .. n end
          end
        end
        return wrong""";

    private static final List<String> CHANGES = List.of("add", "add", "add", "add", "add", "add", "flush", "swap");

    private NumberedDatabases() {}

    /** Makes one call. A database with several homes refuses to flush and to swap. */
    static void use(Session session, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            var _ = check(session);
        } else {
            String change = CHANGES.get(session.draw("change of a numbered database", CHANGES.size(), random));
            var _ = session.call("EVAL", CHANGE, "1", COUNTS, change, Integer.toString(random.nextInt(1, 3)));
        }
    }

    /** Returns false if the node has refused. */
    static boolean check(Session session) {
        if (session.call("EVAL_RO", CHECK, "1", COUNTS) instanceof Answer.Value(List<?> wrong) && !wrong.isEmpty()) {
            throw Invariant.VALUES.violated(session + " lacks or should not have " + wrong);
        }
        return session.isHealthy();
    }
}
