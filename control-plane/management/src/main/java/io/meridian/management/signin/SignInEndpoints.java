// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import io.meridian.http.HttpException;
import io.meridian.management.account.Directory;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Credential;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Secrets;
import io.meridian.management.identity.Sessions;
import io.meridian.management.json.Doc;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.AccountRecord;
import io.meridian.proto.SessionRecord;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.listener.ClientPort;
import io.netty.handler.codec.http.HttpMethod;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Signs people in with OpenID Connect, and lists and ends their sessions. In a path, the id is a {@code session_id}, or
 * {@code current}.
 *
 * <p>A client starts a sign-in, keeps the verifier, and sends the browser to the URL. When the browser returns, the
 * client finishes the sign-in, at any node. The resulting bearer token opens the account's own databases. With the
 * suffix {@code .TEAM_ID} it acts in that team, and with {@code .operator} as an operator.
 */
public final class SignInEndpoints {
    private static final String WHAT = "sign-in";

    private final Optional<Flow> flow;
    private final Directory directory;
    private final Audit audit;

    private record Flow(SignInConfig config, Provider provider, Admissions admissions) {}

    record SignInOptions(
            @Doc("The provider's name; missing if none is configured.") @Nullable
            String provider) {}

    record StartSignIn(
            @Doc("Must be registered at the provider, and have no query.")
            String redirectUri) {}

    record StartedSignIn(String url, String verifier) {}

    record FinishSignIn(
            @Doc("The redirect URI, with the provider's query.")
            String callbackUrl,

            String verifier) {}

    record NewSession(
            String token, @Doc("Unix time in seconds.") long expiryTime) {}

    record Session(
            String sessionId,
            @Doc("The client's address at the sign-in.") String ip,
            @Doc("Unix time in seconds.") long creationTime,
            long expiryTime,
            boolean current) {}

    public SignInEndpoints(Optional<SignInConfig> config, Directory directory, Audit audit) {
        this.flow = config.map(given -> new Flow(given, new Provider(given), new Admissions(given, directory)));
        this.directory = directory;
        this.audit = audit;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("getSignInOptions", "Says whether people can sign in.", Permission.ANYONE)
                        .at(HttpMethod.GET, "/v2/sign-in")
                        .returns(
                                SignInOptions.class,
                                _ -> new SignInOptions(
                                        flow.map(on -> on.config().name()).orElse(null))),
                Endpoint.named("startSignIn", "Starts a sign-in.", Permission.ANYONE)
                        .at(HttpMethod.POST, "/v2/sign-in/start")
                        .returns(StartSignIn.class, StartedSignIn.class, (_, body) -> start(body)),
                Endpoint.named(
                                "finishSignIn",
                                "Finishes a sign-in, and returns the session's token.",
                                Permission.ANYONE)
                        .at(HttpMethod.POST, "/v2/sign-in/finish")
                        .returns(FinishSignIn.class, NewSession.class, this::finish),
                Endpoint.named("listSessions", "Lists the account's sessions.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/sessions")
                        .returnsList(
                                Session.class,
                                call -> sessionsOf(call)
                                        .map(one -> viewOf(call, one))
                                        .toList()),
                Endpoint.named("revokeSession", "Ends a session.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.DELETE, "/v2/session/{id}")
                        .returnsOk(call -> call.revoke(() -> revoke(call))));
    }

    private Flow requireFlow() {
        return flow.orElseThrow(
                () -> ApiErrors.conflict("this node has no identity provider: set 'management.sign-in'"));
    }

    private StartedSignIn start(StartSignIn body) {
        URI redirect = url("redirect_uri", body.redirectUri());
        if (redirect.getRawQuery() != null) {
            throw ApiErrors.invalid("'redirect_uri' must have no query");
        }
        String verifier = Secrets.random();
        return new StartedSignIn(
                requireFlow().provider().authorizationUrl(redirect, verifier).toString(), verifier);
    }

    private NewSession finish(ApiCall call, FinishSignIn body) {
        InetSocketAddress client = call.request().peer().remote();
        AuditEvent event = AuditEvent.deniedLogin("", ClientPort.text(client), WHAT);
        URI callback = url("callback_url", body.callbackUrl());
        if (!body.verifier().matches("[A-Za-z0-9_-]{43}")) {
            throw ApiErrors.invalid("'verifier' is not the one from the start of a sign-in");
        }
        String token = Sessions.newToken();
        try {
            Flow on = requireFlow();
            URI redirect = URI.create(body.callbackUrl().replaceFirst("\\?.*", ""));
            Identity person = on.provider().identify(redirect, callback, body.verifier());
            SessionRecord session = directory
                    .store()
                    .compute(batch -> on.admissions().admit(call, batch, person).map(account -> {
                        SessionRecord made =
                                newSession(account, token, client, on.config().sessionLifetime());
                        directory.sessions().add(batch, made);
                        return made;
                    }))
                    .orElseThrow(() -> notAdmitted(person));
            audit.record(new AuditEvent(
                    AuditEvent.Kind.LOGIN,
                    "account " + session.getAccount(),
                    "",
                    event.from(),
                    WHAT,
                    AuditEvent.Result.DONE,
                    ""));
            return new NewSession(token, TimeUnit.MILLISECONDS.toSeconds(session.getExpiresMillis()));
        } catch (HttpException refused) {
            audit.record(event.ended(AuditEvent.Result.DENIED, String.valueOf(refused.getMessage())));
            throw refused;
        }
    }

    private SessionRecord newSession(AccountRecord account, String token, InetSocketAddress client, Duration lifetime) {
        long nowMillis = directory.store().clock().wallMillis();
        return SessionRecord.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setAccount(account.getName())
                .setTokenSha256(AccessToken.of(token).sha256())
                .setCreatedMillis(nowMillis)
                .setExpiresMillis(nowMillis + lifetime.toMillis())
                .setAddress(client.getHostString())
                .build();
    }

    private static HttpException notAdmitted(Identity person) {
        return ApiErrors.forbidden(
                person.email().isEmpty()
                        ? "you are in no admitted group, and the provider has given no verified e-mail address: sign in with an account that your organization manages, or ask an operator"
                        : "the address " + person.email()
                                + " may not use this cluster: ask an operator for an invitation");
    }

    private static URI url(String field, String text) {
        try {
            URI url = new URI(text);
            if (text.matches("https?://[^#]+") && url.getRawAuthority() != null) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Reported below, without the text, which may contain a code.
        }
        throw ApiErrors.invalid("'" + field + "' must be an http or https URL without a fragment");
    }

    /** A team's key sees none of them. */
    private Stream<SessionRecord> sessionsOf(ApiCall call) {
        return directory
                .sessions()
                .of(
                        call.principal().isSession()
                                ? call.principal().name()
                                : call.principal().owner());
    }

    private void revoke(ApiCall call) {
        String id = call.path("id");
        directory.store().change(batch -> {
            SessionRecord session = sessionsOf(call)
                    .filter(one -> id.equals("current")
                            ? isCurrent(call, one)
                            : one.getId().equals(id))
                    .findFirst()
                    .orElseThrow(() -> call.missing("session"));
            Sessions.revoke(batch, session);
            if (!isCurrent(call, session)) {
                call.audit(
                        batch, session.getAccount(), AuditAction.REVOKE_SESSION, session.getId(), session.getAddress());
            }
        });
    }

    private static boolean isCurrent(ApiCall call, SessionRecord session) {
        return call.header("Authorization")
                .flatMap(Credential::parse)
                .filter(credential -> credential.secret().sha256().equals(session.getTokenSha256()))
                .isPresent();
    }

    private static Session viewOf(ApiCall call, SessionRecord session) {
        return new Session(
                session.getId(),
                session.getAddress(),
                TimeUnit.MILLISECONDS.toSeconds(session.getCreatedMillis()),
                TimeUnit.MILLISECONDS.toSeconds(session.getExpiresMillis()),
                isCurrent(call, session));
    }
}
