// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Configuration;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An OpenID Connect provider that knows everyone. It runs on the thread of the node that asks it. */
public final class IdentityProvider {
    /** The only member of the operators' group. */
    static final String OPERATOR = "olga";

    // Most scenarios need none.
    private @Nullable ECKey key;
    // Gives a person another address at each sign-in, so that only the subject identifies the account.
    private int tokens;

    /** The address to which the provider sends a person's browser back. The code holds the subject and the nonce. */
    static String callback(String authorizationUrl, String subject) {
        String query = URI.create(authorizationUrl).getRawQuery();
        return parameter(query, "redirect_uri") + "?state=" + parameter(query, "state") + "&code=" + subject + "."
                + parameter(query, "nonce");
    }

    private static String parameter(String query, String name) {
        return Objects.requireNonNull(URLUtils.parseParameters(query).get(name), name)
                .getFirst();
    }

    /** Takes an {@link HTTPRequest}, and returns an {@link HTTPResponse}. */
    public Object answer(Object request) {
        HTTPResponse response = new HTTPResponse(HTTPResponse.SC_OK);
        response.setHeader("Content-Type", "application/json");
        try {
            response.setBody(Http.json(bodyFor((HTTPRequest) request)));
        } catch (JOSEException missing) {
            throw new IllegalStateException("this JDK cannot sign with P-256", missing);
        }
        return response;
    }

    private Map<String, ?> bodyFor(HTTPRequest request) throws JOSEException {
        return switch (request.getURI().getPath()) {
            case "/keys" -> new JWKSet(key()).toJSONObject();
            case "/token" ->
                Map.of(
                        "token_type",
                        "Bearer",
                        "access_token",
                        "unused",
                        "id_token",
                        idToken(parameter(request.getBody(), "code")));
            default ->
                Map.of(
                        "issuer", Configuration.ISSUER,
                        "authorization_endpoint", Configuration.ISSUER + "/authorize",
                        "token_endpoint", Configuration.ISSUER + "/token",
                        "jwks_uri", Configuration.ISSUER + "/keys",
                        "subject_types_supported", List.of("public"));
        };
    }

    private String idToken(String code) throws JOSEException {
        String subject = code.substring(0, code.indexOf('.'));
        Instant now = Instant.now();
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(Configuration.ISSUER)
                .audience(Configuration.CLIENT_ID)
                .subject(subject)
                .claim("iat", now.getEpochSecond())
                .claim("exp", now.plus(Duration.ofHours(1)).getEpochSecond())
                .claim("nonce", code.substring(subject.length() + 1))
                .claim("email", subject + "." + tokens++ + "@" + Configuration.DOMAIN)
                .claim("email_verified", true)
                .claim("groups", subject.equals(OPERATOR) ? List.of(Configuration.OPERATORS_GROUP) : List.of())
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
        token.sign(new ECDSASigner(key()));
        return token.serialize();
    }

    private ECKey key() throws JOSEException {
        if (key == null) {
            key = new ECKeyGenerator(Curve.P_256).generate();
        }
        return key;
    }
}
