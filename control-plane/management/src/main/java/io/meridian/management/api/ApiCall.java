// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.control.common.ControlException;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.audit.AuditTrail;
import io.meridian.management.identity.Principal;
import io.meridian.proto.AuditEntryRecord;
import io.meridian.queue.common.QueueToken;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One authenticated request, as its handler sees it. */
public final class ApiCall {
    private static final Logger LOG = LoggerFactory.getLogger(ApiCall.class);
    private static final Duration AUDIT_WAIT = Duration.ofSeconds(1);

    private final Request request;
    private final Principal principal;
    private final Supplier<Optional<Principal>> recheck;
    private final RecordStore store;
    private final AuditTrail trail;

    // Confined to the handler's thread.
    private final Map<String, String> responseHeaders = new LinkedHashMap<>();
    private final ObjectNode unknownOutcomeFields = JsonNodeFactory.instance.objectNode();

    private boolean isCurrent;
    private String subject = "";

    ApiCall(
            Request request,
            Principal principal,
            Supplier<Optional<Principal>> recheck,
            boolean isCurrent,
            RecordStore store,
            AuditTrail trail) {
        this.request = request;
        this.principal = principal;
        this.recheck = recheck;
        this.isCurrent = isCurrent;
        this.store = store;
        this.trail = trail;
    }

    public Request request() {
        return request;
    }

    public Principal principal() {
        return principal;
    }

    /** The same request from a caller that its handler has authenticated. */
    public ApiCall as(Principal caller) {
        return new ApiCall(request, caller, recheck, isCurrent, store, trail);
    }

    /** The caller as it is now; empty if its key was revoked. It does not block, and works on any thread. */
    public Optional<Principal> currentPrincipal() {
        return recheck.get();
    }

    /** The database's token with which the caller has authenticated, if it has. */
    public Optional<String> sentToken() {
        return principal.token().flatMap(_ -> Logins.bearerToken(request)).map(QueueToken::unwrap);
    }

    /** Fetches the latest records, which the dispatcher does not do for {@code USE_DATA}. */
    public void refreshRecords() {
        isCurrent = store.trySync();
    }

    /** A parameter of the path. */
    public String path(String name) {
        return request.pathParameter(name);
    }

    /** A parameter of the query; it may be given once at most. */
    public Optional<String> query(String name) {
        List<String> values = request.queryParameters().getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw ApiErrors.invalid("the parameter '" + name + "' is given twice");
        }
        return values.stream().findFirst();
    }

    /** A parameter of the query that counts something. */
    public int count(String name, int defaultValue) {
        return count(name, defaultValue, 0, 999_999_999);
    }

    /** The same within a range, which includes both ends. */
    public int count(String name, int defaultValue, int min, int max) {
        Optional<Integer> given = query(name).map(text -> text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1);
        if (given.filter(value -> value < min || value > max).isPresent()) {
            throw ApiErrors.invalid("the parameter '" + name + "' must be a whole number from " + min + " to " + max);
        }
        return given.orElse(defaultValue);
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(request.headers().get(name));
    }

    /** Adds a header to a successful response. */
    public void responseHeader(String name, String value) {
        responseHeaders.put(name, value);
    }

    /** Adds a field to the body of status 504. Unlike the error's message it reaches no log, so it may be a secret. */
    public void unknownOutcomeField(String name, String value) {
        unknownOutcomeFields.put(name, value);
    }

    /** The same for a field that is an object. */
    public void unknownOutcomeField(String name, Map<String, String> values) {
        values.forEach(unknownOutcomeFields.putObject(name)::put);
    }

    ObjectNode unknownOutcomeFields() {
        return unknownOutcomeFields;
    }

    Map<String, String> responseHeaders() {
        return responseHeaders;
    }

    /**
     * The error for something that does not exist, or that the caller may not see. A node whose records may be outdated
     * cannot tell, and a client such as Terraform must not conclude that its database is gone.
     */
    public HttpException missing(String what) {
        return isCurrent
                ? ApiErrors.notFound("there is no such " + what)
                : ApiErrors.unavailable("this node knows no such " + what + ", but cannot reach the metadata group");
    }

    /**
     * Runs a request that revokes access. It answers 404 only once an earlier revocation would survive the loss of a
     * region, so that repeating the request confirms one with an unknown outcome.
     */
    public void revoke(Runnable request) {
        store.revoke(
                request,
                failed -> failed instanceof HttpException refused
                        && refused.status().equals(HttpResponseStatus.NOT_FOUND));
    }

    /**
     * Adds a change to an owner's audit log, in the transaction that makes it.
     *
     * @param entity the id of what is changed
     * @param detail its name, or what became of it
     */
    public void audit(RecordBatch batch, String owner, AuditAction action, String entity, String detail) {
        subject = entity + " " + detail;
        addEntry(batch, owner, action, entity, detail);
    }

    private void addEntry(RecordBatch batch, String owner, AuditAction action, String entity, String detail) {
        trail.add(
                batch,
                AuditEntryRecord.newBuilder()
                        .setOwner(owner)
                        .setActor(principal.actor())
                        .setSource(principal.source())
                        .setAddress(request.peer().remote().getHostString())
                        .setAction(action.number())
                        .setActionName(action.title())
                        .setEntity(entity)
                        .setDetail(detail));
    }

    /** The same for a change outside the record store. If this fails, only the node's audit log has it. */
    public void audit(String owner, AuditAction action, String entity, String detail) {
        subject = entity + " " + detail;
        commitEntry(owner, action, entity, detail);
    }

    /** The same for a change that needs no metadata group. After a second, the entry is left to finish by itself. */
    public void auditWithoutStalling(String owner, AuditAction action, String entity, String detail) {
        subject = entity + " " + detail;
        try {
            var _ = Thread.ofVirtual()
                    .name("audit")
                    .start(() -> commitEntry(owner, action, entity, detail))
                    .join(AUDIT_WAIT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void commitEntry(String owner, AuditAction action, String entity, String detail) {
        try {
            store.change(batch -> addEntry(batch, owner, action, entity, detail));
        } catch (ControlException failed) {
            LOG.warn("the audit log of {} may lack '{}' of {}: {}", owner, action.title(), entity, failed.getMessage());
        }
    }

    /** What was last audited, for the node's audit log. */
    String subject() {
        return subject;
    }
}
