// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.control.records.RecordStore;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.management.identity.Credential;
import io.meridian.management.identity.FailedLogins;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.Principals;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.listener.ClientPort;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Authenticates requests, limits wrong guesses per client address, and audits them. Thread-safe. */
public final class Logins {
    private static final String AUTHORIZATION = "Authorization";
    private static final String WHAT = "management API";

    /** Anyone can make a node look for an unknown key, so such requests get few threads of their own. */
    private static final int LOOKUPS_MAX = 64;

    private final Principals principals;
    private final RecordStore store;
    private final Audit audit;
    private final FailedLogins failures = new FailedLogins(System::nanoTime);
    private final Semaphore lookups = new Semaphore(LOOKUPS_MAX);

    /**
     * A request that may send its body.
     *
     * @param known empty if its key may be too new for this node
     */
    record Attempt(Credential credential, Optional<Principal> known) {}

    public Logins(Principals principals, RecordStore store, Audit audit) {
        this.principals = principals;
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
            // A configured key must fail even if it is right, or the answer would confirm a guess. A generated one
            // cannot be guessed, so it keeps working for those who share an address with someone who is guessing.
            Optional<Principal> generated = credential.flatMap(principals::findGenerated);
            if (generated.isPresent()) {
                return new Attempt(credential.orElseThrow(), generated);
            }
            audit.record(denial(head, credential).ended(AuditEvent.Result.DENIED, "too many failed logins"));
            long seconds = Math.ceilDiv(waitNanos, TimeUnit.SECONDS.toNanos(1));
            throw ApiErrors.tooManyRequests(
                    "too many failed logins from this address: try again in " + seconds + " s", seconds);
        }
        Optional<Principal> known = credential.flatMap(principals::find);
        if (known.isEmpty() && credential.filter(Credential::isGenerated).isEmpty()) {
            throw failed(head, credential);
        }
        return new Attempt(credential.orElseThrow(), known);
    }

    /** Finds the caller, after fetching the latest keys if its key is unknown. The stage fails to reject it. */
    CompletableFuture<Principal> resolve(Attempt attempt, Request request) {
        if (attempt.known().isPresent()) {
            return CompletableFuture.completedFuture(attempt.known().get());
        }
        if (!lookups.tryAcquire()) {
            throw ApiErrors.unavailable("this node is looking up too many unknown keys");
        }
        return store.refresh()
                .whenComplete((_, _) -> lookups.release())
                .thenApply(isCurrent -> principals
                        .find(attempt.credential())
                        .orElseThrow(() -> isCurrent
                                ? failed(request, Optional.of(attempt.credential()))
                                : ApiErrors.unavailable(
                                        "this node does not know the key, but cannot reach the metadata group")));
    }

    /** Checks a credential again after the node has fetched the latest records, which may have revoked it. */
    Principal confirm(Attempt attempt, Request request) {
        return principals
                .find(attempt.credential())
                .orElseThrow(() -> failed(request, Optional.of(attempt.credential())));
    }

    private HttpException failed(Request request, Optional<Credential> credential) {
        failures.add(request.peer().remote());
        audit.record(denial(request, credential));
        return unauthorized(
                credential.filter(Credential::isDatabaseToken).isPresent()
                        ? "this is a database's token, which works on the RESP and REST ports; this port needs an API key"
                        : "the name or the API key is wrong");
    }

    private AuditEvent denial(Request request, Optional<Credential> credential) {
        return AuditEvent.deniedLogin(
                credential.map(principals::claimedName).orElse(""),
                ClientPort.text(request.peer().remote()),
                WHAT);
    }

    /** A Basic challenge would make browsers store the key, and then add it to requests that other sites cause. */
    private static HttpException unauthorized(String message) {
        return new HttpException(HttpResponseStatus.UNAUTHORIZED, message, Map.of("WWW-Authenticate", "Bearer"));
    }
}
