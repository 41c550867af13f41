// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.metadata.User;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Access tokens of one database in plain text, to be shown to its owner.
 *
 * @param byUser lacks the users whose tokens cannot be shown
 */
public record DatabaseTokens(Map<String, String> byUser) {
    public DatabaseTokens {
        byUser = Map.copyOf(byUser);
    }

    public Optional<String> standard() {
        return Optional.ofNullable(byUser.get(User.DEFAULT));
    }

    public Optional<String> readOnly() {
        return Optional.ofNullable(byUser.get(User.READER));
    }

    /** Only a created database has this token. */
    public Optional<String> queueReader() {
        return Optional.ofNullable(byUser.get(User.QUEUE_READER));
    }

    @Override
    public String toString() {
        return "DatabaseTokens" + new TreeSet<>(byUser.keySet());
    }
}
