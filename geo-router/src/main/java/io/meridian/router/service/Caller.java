// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.service;

import io.meridian.metadata.Database;
import io.meridian.router.common.Access;
import java.util.Optional;
import java.util.function.Predicate;

/** Who has sent a request to a service, according to the request's head. */
public sealed interface Caller {
    /**
     * A client with a token, which the frontend checks like that of a command.
     *
     * @param secret empty if the request has none
     * @param isMeant whether the database that the token opens is the one that the client has named, if it named one
     */
    record Token(String secret, Predicate<Database> isMeant) implements Caller {
        @Override
        public String toString() {
            return "Token[hidden]";
        }
    }

    /**
     * A client with a user name and a password, which the service has checked.
     *
     * @param access empty if they are wrong
     */
    record Login(Optional<Access> access) implements Caller {}

    /**
     * A client without a token, whom the service admits to a database. Its commands do not count against that
     * database's quotas.
     */
    record Guest(Access access, int bodyBytesMax) implements Caller {}

    /** A client that is answered without a session. Its body is discarded. */
    record Anonymous() implements Caller {}
}
