// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.link.Position;
import io.meridian.router.token.SessionToken;
import io.meridian.router.token.SessionTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The committed writes of a simulated group. The value of a key is the index of its last write. */
final class WriteLog {
    static final long NEVER = Long.MAX_VALUE;

    private static final SessionTokens TOKENS = new SessionTokens(_ -> 51);

    record Write(int index, String key, long atMillis, long expiresAtMillis) {}

    // Index 0 stands for the first value of every key.
    private final List<Write> writes = new ArrayList<>(List.of(new Write(0, "", 0, NEVER)));

    static Position position(int index) {
        return index == 0 ? Position.NONE : position("us/0", 1, index);
    }

    static Position position(String group, long incarnation, int index) {
        return Position.parse(
                TOKENS.write(new SessionToken(List.of(new SessionToken.Seen(group, incarnation, index)))));
    }

    int append(String key, long atMillis, long expiresAtMillis) {
        writes.add(new Write(writes.size(), key, atMillis, expiresAtMillis));
        return lastIndex();
    }

    int lastIndex() {
        return writes.size() - 1;
    }

    Write get(int index) {
        return writes.get(index);
    }

    /** The last write of a key up to an index. */
    Write lastOf(String key, int upTo) {
        int index = upTo;
        while (index > 0 && !writes.get(index).key().equals(key)) {
            index--;
        }
        return writes.get(index);
    }

    /** The first write of a key after an index. */
    Optional<Write> nextOf(String key, int after) {
        return writes.subList(after + 1, writes.size()).stream()
                .filter(write -> write.key().equals(key))
                .findFirst();
    }
}
