// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Tuning;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * A string that moves and restores must send in several entries. It is a fixed filler, followed by the values that
 * clients have appended.
 */
record LargeValue(int blocks) {
    private static final String KEY = "large";

    /** A block is longer than zlib's window, so the filler shrinks only by half. */
    private static final int HASHES_PER_BLOCK = 1_000;

    /** Together just over 1 MiB, from which a restore sends a value in parts. */
    private static final int BLOCKS = 27;

    /** With drawn thresholds, this takes as many parts. */
    private static final int FEW_BLOCKS = 4;

    private static final String APPEND = """
            if redis.call('EXISTS', KEYS[1]) == 0 then
              local hashes = {}
              for i = 1, %d do hashes[i] = redis.sha1hex(tostring(i)) end
              redis.call('SET', KEYS[1], string.rep(table.concat(hashes), ARGV[2]))
            end
            return redis.call('APPEND', KEYS[1], ARGV[1] .. ' ')""".formatted(HASHES_PER_BLOCK);

    private static final String BLOCK = block();

    static LargeValue of(Tuning tuning) {
        return new LargeValue(tuning.isStandard() ? BLOCKS : FEW_BLOCKS);
    }

    private static String block() {
        StringBuilder block = new StringBuilder();
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            for (int i = 1; i <= HASHES_PER_BLOCK; i++) {
                block.append(
                        HexFormat.of().formatHex(sha1.digest(Integer.toString(i).getBytes(StandardCharsets.US_ASCII))));
            }
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this JDK has no SHA-1", missing);
        }
        return block.toString();
    }

    void append(Session session) {
        session.appendWith(APPEND, KEY, Integer.toString(blocks));
    }

    /** The appended values; empty after an error, which the session then has. */
    List<String> read(Session session) {
        // A session does not count a nil as a success.
        if (!(session.call("EXISTS", KEY) instanceof Answer.Value(Long count)) || count == 0) {
            return List.of();
        }
        Answer answer = session.call("GET", KEY);
        if (answer instanceof Answer.Value(String text) && text.startsWith(BLOCK.repeat(blocks))) {
            return List.of(text.substring(BLOCK.length() * blocks).split(" "));
        }
        if (answer instanceof Answer.Value || session.lastError().startsWith("WRONGTYPE")) {
            throw Invariant.ACKNOWLEDGED_WRITES.violated("the large value of " + session + " is not what was written");
        }
        return List.of();
    }
}
