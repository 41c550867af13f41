// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.sasl;

import io.meridian.engine.Bytes;
import io.meridian.metadata.scram.Scram;
import io.meridian.router.acl.SaslLogins;
import io.meridian.router.common.Access;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One client's attempt to log in. It does little work per message, so it may run on an event loop. */
public interface SaslMechanism {
    /** The mechanisms that are offered. */
    List<String> NAMES = List.of("PLAIN", Scram.SHA_256.mechanism(), Scram.SHA_512.mechanism());

    /** The outcome of one message of the client. */
    sealed interface Step {
        /** The client must answer this message. */
        record Challenge(Bytes message) implements Step {}

        /** The client has proved who it is. Its database may still refuse its address. */
        record Proven(Access access, Bytes message) implements Step {}

        /** The name or the password is wrong. */
        record Denied(String name) implements Step {}

        /** The message breaks the rules of the mechanism. The reason quotes nothing of it. */
        record Malformed(String reason) implements Step {}
    }

    /** Empty if the mechanism is not offered. */
    static Optional<SaslMechanism> start(String name, SaslLogins logins) {
        return name.equals("PLAIN")
                ? Optional.of(new PlainMechanism(logins))
                : Stream.of(Scram.values())
                        .filter(scram -> scram.mechanism().equals(name))
                        .<SaslMechanism>map(scram -> new ScramMechanism(scram, logins))
                        .findFirst();
    }

    /** Throws CommandException if the node cannot decide yet. The same message may then be passed again. */
    Step evaluate(Bytes message);

    /** What a refused client is told. It is the same for every cause, so that it reveals no user. */
    String denial();
}
