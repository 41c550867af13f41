// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.tls.TLSUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.AuthenticationResponse;
import com.nimbusds.openid.connect.sdk.AuthenticationResponseParser;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.UserInfoResponse;
import com.nimbusds.openid.connect.sdk.claims.ClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.meridian.engine.Casing;
import io.meridian.http.HttpException;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.identity.Account;
import io.meridian.metadata.AccessToken;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authorization code flow with PKCE, at one provider. Thread-safe; its methods block, and throw the API's errors.
 *
 * <p>It keeps no state, so any node can finish what another has started. The browser keeps the code verifier, from
 * which the state and the nonce are derived. The provider's metadata and keys are fetched for each sign-in.
 */
final class Provider {
    private static final Logger LOG = LoggerFactory.getLogger(Provider.class);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int SUBJECT_CHARS_MAX = 255;

    private final SignInConfig config;
    private final Issuer issuer;
    private final ClientID client;
    private final Optional<SSLSocketFactory> tls;

    Provider(SignInConfig config) {
        this.config = config;
        this.issuer = new Issuer(config.issuer());
        this.client = new ClientID(config.clientId());
        this.tls = config.authorities().isEmpty() ? Optional.empty() : Optional.of(trusting(config.authorities()));
    }

    private static SSLSocketFactory trusting(List<X509Certificate> authorities) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (X509Certificate authority : authorities) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), authority);
            }
            return TLSUtils.createSSLSocketFactory(trusted);
        } catch (IOException | GeneralSecurityException failed) {
            throw new IllegalStateException("the provider's CA certificates cannot be used", failed);
        }
    }

    /** The provider's page at which the person signs in. */
    URI authorizationUrl(URI redirect, String verifier) {
        try {
            return new AuthenticationRequest.Builder(
                            ResponseType.CODE, new Scope(config.scopes().toArray(String[]::new)), client, redirect)
                    .endpointURI(safe(metadata().getAuthorizationEndpointURI()))
                    .state(stateOf(verifier))
                    .nonce(nonceOf(verifier))
                    .codeChallenge(new CodeVerifier(verifier), CodeChallengeMethod.S256)
                    .build()
                    .toURI();
        } catch (IOException | ParseException failed) {
            throw unavailable(failed);
        }
    }

    /** @param callback the URL to which the provider has sent the browser, which is {@code redirect} with a query */
    Identity identify(URI redirect, URI callback, String verifier) {
        AuthenticationResponse response = parse(callback);
        if (!stateOf(verifier).equals(response.getState())) {
            throw ApiErrors.forbidden("the state is wrong: this sign-in was not started in this browser tab");
        }
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        try {
            OIDCProviderMetadata metadata = metadata();
            // RFC 9207.
            Issuer named = response.toSuccessResponse().getIssuer();
            if (named == null ? metadata.supportsAuthorizationResponseIssuerParam() : !named.equals(issuer)) {
                throw ApiErrors.forbidden("the issuer is wrong: this response is not from " + issuer);
            }
            AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
            if (code == null) {
                throw ApiErrors.invalid("'callback_url' has no code");
            }
            OIDCTokens tokens =
                    redeem(metadata, new AuthorizationCodeGrant(code, redirect, new CodeVerifier(verifier)));
            return identityOf(metadata, tokens, validate(metadata, tokens, verifier));
        } catch (IOException | ParseException | java.text.ParseException failed) {
            throw unavailable(failed);
        }
    }

    private static AuthenticationResponse parse(URI callback) {
        try {
            return AuthenticationResponseParser.parse(callback);
        } catch (ParseException | IllegalArgumentException _) {
            throw ApiErrors.invalid("'callback_url' has no response of a provider");
        }
    }

    private OIDCProviderMetadata metadata() throws IOException, ParseException {
        OIDCProviderMetadata metadata =
                OIDCProviderMetadata.parse(fetch(new OIDCProviderConfigurationRequest(issuer).toHTTPRequest())
                        .getBodyAsJSONObject());
        if (!metadata.getIssuer().equals(issuer)) {
            throw new ParseException(
                    "it calls itself " + metadata.getIssuer() + ": set 'management.sign-in.issuer' to exactly that");
        }
        return metadata;
    }

    private OIDCTokens redeem(OIDCProviderMetadata metadata, AuthorizationCodeGrant grant)
            throws IOException, ParseException {
        URI endpoint = safe(metadata.getTokenEndpointURI());
        List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
        boolean takesBasic = methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
        TokenRequest.Builder request = config.clientSecret()
                .map(Secret::new)
                .map(secret -> new TokenRequest.Builder(
                        endpoint,
                        takesBasic ? new ClientSecretBasic(client, secret) : new ClientSecretPost(client, secret),
                        grant))
                .orElseGet(() -> new TokenRequest.Builder(endpoint, client, grant));
        TokenResponse response =
                OIDCTokenResponseParser.parse(send(request.build().toHTTPRequest()));
        if (!(response instanceof OIDCTokenResponse tokens)) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        if (tokens.getOIDCTokens().getIDToken() == null) {
            throw new ParseException("it has sent no ID token");
        }
        return tokens.getOIDCTokens();
    }

    private IDTokenClaimsSet validate(OIDCProviderMetadata metadata, OIDCTokens tokens, String verifier)
            throws IOException, ParseException, java.text.ParseException {
        JWKSet keys = JWKSet.parse(fetch(new HTTPRequest(HTTPRequest.Method.GET, safe(metadata.getJWKSetURI())))
                .getBodyAsJSONObject());
        // Only public-key signatures: neither "none" nor a shared secret.
        JWSVerificationKeySelector<SecurityContext> selector =
                new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, new ImmutableJWKSet<>(keys));
        try {
            return new IDTokenValidator(issuer, client, selector, null)
                    .validate(tokens.getIDToken(), nonceOf(verifier));
        } catch (BadJOSEException | JOSEException invalid) {
            throw ApiErrors.forbidden("the provider's ID token is not valid: " + invalid.getMessage());
        }
    }

    /** Some providers put the address and the groups into the ID token, and others only into the user info. */
    private Identity identityOf(OIDCProviderMetadata metadata, OIDCTokens tokens, IDTokenClaimsSet id)
            throws IOException, ParseException {
        String subject = id.getSubject().getValue();
        if (subject.length() > SUBJECT_CHARS_MAX) {
            throw new ParseException("its subject is longer than " + SUBJECT_CHARS_MAX + " characters");
        }
        boolean hasEmail = id.getClaim("email") != null && id.getClaim("email_verified") != null;
        boolean hasGroups = config.groups().isEmpty() || id.getClaim(config.groupsClaim()) != null;
        ClaimsSet more = id;
        if (!(hasEmail && hasGroups) && metadata.getUserInfoEndpointURI() != null) {
            UserInfoRequest request =
                    new UserInfoRequest(safe(metadata.getUserInfoEndpointURI()), tokens.getAccessToken());
            more = UserInfoResponse.parse(fetch(request.toHTTPRequest()))
                    .toSuccessResponse()
                    .getUserInfo();
            if (more == null || !subject.equals(more.getStringClaim("sub"))) {
                throw new ParseException("its user info is not plain JSON about the same subject");
            }
        }
        String email = verifiedEmailIn(hasEmail ? id : more);
        return new Identity(
                issuer.getValue(),
                subject,
                config.trustsAddress(email, Optional.ofNullable(id.getStringClaim("hd"))) ? email : "",
                groupsIn(hasGroups ? id : more));
    }

    private static String verifiedEmailIn(ClaimsSet claims) {
        // Some providers send the flag as a string.
        return "true".equals(String.valueOf(claims.getClaim("email_verified")))
                        && claims.getClaim("email") instanceof String email
                        && Account.EMAIL.matcher(email).matches()
                ? Casing.lower(email)
                : "";
    }

    private Set<String> groupsIn(ClaimsSet claims) {
        return switch (claims.getClaim(config.groupsClaim())) {
            case String one -> Set.of(one);
            case List<?> all ->
                all.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .collect(Collectors.toSet());
            case null, default -> Set.of();
        };
    }

    private HTTPResponse fetch(HTTPRequest request) throws IOException, ParseException {
        HTTPResponse response = send(request);
        response.ensureStatusCode(HTTPResponse.SC_OK);
        return response;
    }

    private HTTPResponse send(HTTPRequest request) throws IOException {
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setFollowRedirects(false);
        tls.ifPresent(request::setSSLSocketFactory);
        return request.send();
    }

    private static URI safe(@Nullable URI endpoint) throws ParseException {
        if (endpoint == null || !SignInConfig.isSafe(endpoint)) {
            throw new ParseException("an endpoint in its metadata is missing, or does not use TLS");
        }
        return endpoint;
    }

    private static State stateOf(String verifier) {
        return new State(AccessToken.of("state " + verifier).sha256());
    }

    private static Nonce nonceOf(String verifier) {
        return new Nonce(AccessToken.of("nonce " + verifier).sha256());
    }

    private static HttpException refusal(ErrorObject error) {
        return ApiErrors.forbidden("the provider has refused the sign-in: "
                + Objects.requireNonNullElse(error.getCode(), "status " + error.getHTTPStatusCode())
                + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")"));
    }

    private HttpException unavailable(Exception cause) {
        LOG.warn("the identity provider {} cannot be used: {}", issuer, cause.toString());
        return ApiErrors.unreachable(
                "the identity provider cannot be used; the node's log says why. API keys still work");
    }
}
