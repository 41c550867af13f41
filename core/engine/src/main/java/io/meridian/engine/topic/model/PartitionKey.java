// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import java.util.Optional;

/** The key {@code topic:<name>:<partition>}, under which Redis clients read a partition as a stream. */
public record PartitionKey(String topic, int partition) {
    private static final Bytes PREFIX = Bytes.of("topic:");
    private static final int LENGTH_MAX = PREFIX.length() + Topic.NAME_LENGTH_MAX + ":2147483647".length();

    /** The partition that a key would name; quick for other keys. */
    public static Optional<PartitionKey> of(Bytes key) {
        if (key.length() <= PREFIX.length()
                || key.length() > LENGTH_MAX
                || !PREFIX.contentEquals(key.array(), key.offset(), key.offset() + PREFIX.length())) {
            return Optional.empty();
        }
        String rest = key.slice(PREFIX.length(), key.length()).toString();
        int colon = rest.indexOf(':');
        String topic = rest.substring(0, Math.max(0, colon));
        long partition = Numbers.asLong(Bytes.of(rest.substring(colon + 1))).orElse(-1);
        return Topic.isValidName(topic) && partition >= 0 && partition <= Integer.MAX_VALUE
                ? Optional.of(new PartitionKey(topic, (int) partition))
                : Optional.empty();
    }

    public Bytes bytes() {
        return Bytes.of("topic:" + topic + ":" + partition);
    }
}
