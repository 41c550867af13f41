// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.command.Permissions;
import io.meridian.metadata.scram.ScramKeys;
import java.util.Optional;

/**
 * A configured user of a database, with its access mode and an optional consistency level that overrides the
 * database's.
 */
public record User(
        String name, AccessToken token, boolean isReadOnly, Optional<Consistency> consistency, ScramKeys scramKeys) {
    /** The user name that applies when a client gives a token without a name. */
    public static final String DEFAULT = "default";

    /** The user of a created database that may read its queue, and nothing else. */
    public static final String QUEUE_READER = "queue_ro";

    /** The name of the user of a created database's read-only token. */
    public static final String READER = Permissions.PUBLIC_USER;

    public User {
        if (!Names.isUserName(name)) {
            throw new IllegalArgumentException("'" + name + "' is not " + Names.USER_EXPECTED);
        }
    }

    /** Creates a user that cannot log in with SCRAM. */
    public User(String name, AccessToken token, boolean isReadOnly, Optional<Consistency> consistency) {
        this(name, token, isReadOnly, consistency, ScramKeys.NONE);
    }
}
