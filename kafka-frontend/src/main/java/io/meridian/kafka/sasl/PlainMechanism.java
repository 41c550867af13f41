// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.sasl;

import io.meridian.engine.Bytes;
import io.meridian.router.acl.SaslLogins;
import java.util.ArrayList;
import java.util.List;

/** PLAIN (RFC 4616): one message with an optional authorization identity, the name and the password. */
record PlainMechanism(SaslLogins logins) implements SaslMechanism {
    @Override
    public Step evaluate(Bytes message) {
        List<Bytes> fields = fieldsOf(message);
        if (fields.size() != 3 || fields.get(1).isEmpty()) {
            return new Step.Malformed("a PLAIN message has a name and a password, each after a NUL");
        }
        Bytes name = fields.get(1);
        if (!fields.getFirst().isEmpty() && !fields.getFirst().equals(name)) {
            return new Step.Malformed("the authorization identity must be empty, or equal to the name");
        }
        return logins.open(name, fields.get(2))
                .<Step>map(access -> new Step.Proven(access, Bytes.EMPTY))
                .orElseGet(() -> new Step.Denied(name.toString()));
    }

    private static List<Bytes> fieldsOf(Bytes message) {
        List<Bytes> fields = new ArrayList<>();
        int start = 0;
        for (int at = 0; at <= message.length(); at++) {
            if (at == message.length() || message.at(at) == 0) {
                fields.add(message.slice(start, at));
                start = at + 1;
            }
        }
        return fields;
    }

    @Override
    public String denial() {
        return "wrong name or password. The name is database/user, and the password is that user's token";
    }
}
