// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Tenants.Tenant;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/** A login name with its password, for real clients and for raw connections. */
public record SaslUser(String name, String password) {
    public static final String PLAIN = "PLAIN";
    public static final String SHA_256 = "SCRAM-SHA-256";
    public static final String SHA_512 = "SCRAM-SHA-512";
    public static final List<String> MECHANISMS = List.of(PLAIN, SHA_256, SHA_512);

    public static SaslUser of(Tenant tenant) {
        return new SaslUser(tenant.name() + "/default", tenant.token());
    }

    /** Java clients that log in as this user. */
    public KafkaClients on(KafkaClients clients, String mechanism) {
        Class<?> module = mechanism.equals(PLAIN) ? PlainLoginModule.class : ScramLoginModule.class;
        return clients.with("security.protocol", "SASL_PLAINTEXT")
                .with("sasl.mechanism", mechanism)
                .with(
                        "sasl.jaas.config",
                        "%s required username=\"%s\" password=\"%s\";".formatted(module.getName(), name, password));
    }

    /** Opens a connection whose login must succeed. */
    public RawKafka connect(KafkaClients clients) {
        RawKafka raw = clients.raw();
        assertThat(logIn(raw, SHA_256).errorCode()).isZero();
        return raw;
    }

    /** The error message of a login on a new connection; empty if it succeeds. */
    public String refusal(KafkaClients clients, String mechanism) {
        try (RawKafka raw = clients.raw()) {
            SaslAuthenticateResponseData last = logIn(raw, mechanism);
            if (last.errorCode() == 0) {
                return "";
            }
            assertThat(last.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            assertThat(raw.isClosedByBroker()).isTrue();
            return last.errorMessage();
        }
    }

    static short handshake(RawKafka raw, String mechanism, int version) {
        return raw.call(
                        new SaslHandshakeRequestData().setMechanism(mechanism),
                        version,
                        SaslHandshakeResponseData.class)
                .errorCode();
    }

    static SaslAuthenticateResponseData authenticate(RawKafka raw, byte[] message) {
        return raw.call(new SaslAuthenticateRequestData().setAuthBytes(message), 2, SaslAuthenticateResponseData.class);
    }

    byte[] plainMessage() {
        return ("\0" + name + "\0" + password).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the last response. Kafka's own client computes the SCRAM messages, and verifies the signature. */
    private SaslAuthenticateResponseData logIn(RawKafka raw, String mechanism) {
        assertThat(handshake(raw, mechanism, 1)).isZero();
        if (mechanism.equals(PLAIN)) {
            return authenticate(raw, plainMessage());
        }
        try {
            SaslClient client = new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), this::answer);
            byte[] challenge =
                    authenticate(raw, client.evaluateChallenge(new byte[0])).authBytes();
            SaslAuthenticateResponseData last = authenticate(raw, client.evaluateChallenge(challenge));
            if (last.errorCode() == 0) {
                var _ = client.evaluateChallenge(last.authBytes());
            }
            return last;
        } catch (SaslException | NoSuchAlgorithmException failed) {
            throw new AssertionError(failed);
        }
    }

    private void answer(Callback[] questions) {
        for (Callback question : questions) {
            if (question instanceof NameCallback asked) {
                asked.setName(name);
            } else if (question instanceof PasswordCallback asked) {
                asked.setPassword(password.toCharArray());
            }
        }
    }
}
