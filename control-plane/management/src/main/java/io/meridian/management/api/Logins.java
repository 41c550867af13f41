// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.control.records.RecordStore;
import io.meridian.engine.CommandException;
import io.meridian.http.Authorization;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.management.identity.Credential;
import io.meridian.management.identity.FailedLogins;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.Principals;
import io.meridian.management.identity.TokenPrincipals;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.listener.ClientPort;
import io.meridian.time.NodeClock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Authenticates requests, slows down wrong guesses per client address, and audits them. Thread-safe. */
public final class Logins {
    private static final String AUTHORIZATION = "Authorization";
    private static final String WHAT = "management API";

    /** Anyone can make a node look for an unknown key, so such requests get few threads of their own. */
    private static final int LOOKUPS_MAX = 64;

    /** The limit on connections per address bounds the waiting answers. */
    private static final Executor DELAYED =
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Thread::startVirtualThread);

    private final NodeClock clock;
    private final Principals principals;
    private final TokenPrincipals tokens;
    private final RecordStore store;
    private final Audit audit;
    private final FailedLogins failures;
    private final Semaphore lookups = new Semaphore(LOOKUPS_MAX);
    // For addresses that are slowed down, so that their guesses take no lookup from anyone else.
    private final Semaphore slowedLookups = new Semaphore(LOOKUPS_MAX);

    /**
     * A request that may send its body.
     *
     * @param known empty if its key or token may be too new for this node
     * @param refusal for an address that has sent too many wrong keys: the answer if, after a delay, this one is too
     */
    record Attempt(Credential credential, Optional<Principal> known, Optional<HttpException> refusal) {
        Attempt(Credential credential, Optional<Principal> known) {
            this(credential, known, Optional.empty());
        }
    }

    public Logins(Principals principals, TokenPrincipals tokens, RecordStore store, Audit audit) {
        this.clock = store.clock();
        this.failures = new FailedLogins(clock::nanos);
        this.principals = principals;
        this.tokens = tokens;
        this.store = store;
        this.audit = audit;
    }

    /** Checks the head of a request without blocking; throws to reject it. */
    Attempt begin(Request head) {
        String header = head.headers().get(AUTHORIZATION);
        if (header == null) {
            throw unauthorized("credentials are required: an account's name and API key, as HTTP Basic authentication");
        }
        Optional<Credential> credential = Credential.parse(header);
        long waitNanos = failures.waitNanos(head.peer().remote());
        if (waitNanos > 0) {
            // Others may share the address with someone who is guessing, so a right key is never refused.
            Optional<Principal> right = credential.flatMap(principals::find).or(() -> findKnownToken(head));
            if (right.isPresent()) {
                return new Attempt(credential.orElseThrow(), right);
            }
            long seconds = Math.ceilDiv(waitNanos, TimeUnit.SECONDS.toNanos(1));
            HttpException refusal = ApiErrors.tooManyRequests(
                    "too many failed logins from this address: the key or token is wrong. A valid one is still accepted",
                    seconds);
            return new Attempt(
                    credential.orElseThrow(() -> audited(refusal, head, credential)),
                    Optional.empty(),
                    Optional.of(refusal));
        }
        Optional<Principal> known = credential.flatMap(principals::find);
        if (known.isPresent() || credential.filter(Credential::isGenerated).isPresent()) {
            return new Attempt(credential.orElseThrow(), known);
        }
        try {
            Principal user = findToken(head).orElseThrow(() -> failed(head, credential));
            return new Attempt(credential.orElseThrow(), Optional.of(user));
        } catch (CommandException _) {
            if (!credential.orElseThrow().isDatabaseToken()) {
                // It may be a wrong guess at a configured key, whatever the lookup will say.
                failures.add(head.peer().remote());
            }
            return new Attempt(credential.orElseThrow(), Optional.empty());
        }
    }

    /** The request's bearer token, if it has one. */
    static Optional<String> bearerToken(Request request) {
        return Authorization.parse(request.headers().get(AUTHORIZATION, ""))
                .filter(given -> given.user().isEmpty())
                .map(Authorization::secret);
    }

    /** Finds a database's user by the REST port's rules. Throws CommandException if this node cannot decide yet. */
    private Optional<Principal> findToken(Request request) {
        ClientOrigin origin = ClientOrigin.at(request.peer().remote()).withUnsigned(true);
        return bearerToken(request).flatMap(tokens::find).filter(user -> isAdmitted(user, origin));
    }

    private Optional<Principal> findKnownToken(Request request) {
        try {
            return findToken(request);
        } catch (CommandException _) {
            // The lookup follows after the delay.
            return Optional.empty();
        }
    }

    private boolean isAdmitted(Principal user, ClientOrigin origin) {
        Access access = user.token().orElseThrow().access();
        Optional<ClientOrigin.Refusal> refusal =
                origin.refusal(access.database(), access.definition().access());
        refusal.ifPresent(why -> audit.record(origin.denied(access, WHAT, why)));
        if (refusal.equals(Optional.of(ClientOrigin.Refusal.UNSIGNED))) {
            throw unauthorized(
                    "this database accepts only signed requests, which this port does not take: use an API key");
        }
        return refusal.isEmpty();
    }

    /** Finds the caller, after fetching the latest keys if its key is unknown. The stage fails to reject it. */
    CompletableFuture<Principal> resolve(Attempt attempt, Request request) {
        if (attempt.known().isPresent()) {
            return CompletableFuture.completedFuture(attempt.known().get());
        }
        if (attempt.refusal().isEmpty()) {
            return lookUp(attempt, request, lookups);
        }
        return CompletableFuture.completedFuture(attempt)
                .thenComposeAsync(_ -> lookUp(attempt, request, slowedLookups), DELAYED);
    }

    private CompletableFuture<Principal> lookUp(Attempt attempt, Request request, Semaphore permits) {
        if (!permits.tryAcquire()) {
            throw ApiErrors.unavailable("this node is looking up too many unknown keys");
        }
        if (!attempt.credential().isGenerated()) {
            return CompletableFuture.supplyAsync(() -> awaitToken(attempt, request), Thread::startVirtualThread)
                    .whenComplete((_, _) -> permits.release());
        }
        return store.refresh()
                .whenComplete((_, _) -> permits.release())
                .thenApply(isCurrent -> principals
                        .find(attempt.credential())
                        .orElseThrow(() -> isCurrent
                                ? failed(request, attempt)
                                : ApiErrors.unavailable(
                                        "this node does not know the key, but cannot reach the metadata group")));
    }

    /** Checks a credential again after the node has fetched the latest records, which may have revoked it. */
    Principal confirm(Attempt attempt, Request request) {
        return principals.find(attempt.credential()).orElseGet(() -> awaitToken(attempt, request));
    }

    private Principal awaitToken(Attempt attempt, Request request) {
        return Lookups.await(() -> findToken(request), clock).orElseThrow(() -> failed(request, attempt));
    }

    /** What has become of a confirmed caller, without blocking. A database's token is checked through its access. */
    Optional<Principal> recheck(Attempt attempt, Principal confirmed) {
        if (confirmed.token().isPresent()) {
            return Optional.of(confirmed);
        }
        return store.isTooStale() ? Optional.empty() : principals.find(attempt.credential());
    }

    private HttpException failed(Request request, Attempt attempt) {
        Optional<Credential> credential = Optional.of(attempt.credential());
        return attempt.refusal()
                .map(refusal -> audited(refusal, request, credential))
                .orElseGet(() -> failed(request, credential));
    }

    private HttpException audited(HttpException refusal, Request request, Optional<Credential> credential) {
        audit.record(denial(request, credential).ended(AuditEvent.Result.DENIED, "too many failed logins"));
        return refusal;
    }

    private HttpException failed(Request request, Optional<Credential> credential) {
        failures.add(request.peer().remote());
        audit.record(denial(request, credential));
        if (credential.filter(Credential::isDatabaseToken).isEmpty()) {
            return unauthorized("the name or the API key is wrong");
        }
        return unauthorized(
                credential.get().name().isPresent()
                        ? "this is a database's token, not an API key: send it as a bearer token, without a name"
                        : "this database's token is wrong or was replaced, or the database does not allow this address");
    }

    private AuditEvent denial(Request request, Optional<Credential> credential) {
        return AuditEvent.deniedLogin(
                credential.map(principals::claimedName).orElse(""),
                ClientPort.text(request.peer().remote()),
                WHAT);
    }

    /** A Basic challenge would make browsers store the key, and then add it to requests that other sites cause. */
    private static HttpException unauthorized(String message) {
        return ApiStatus.UNAUTHORIZED.error(message, Map.of("WWW-Authenticate", "Bearer"));
    }
}
