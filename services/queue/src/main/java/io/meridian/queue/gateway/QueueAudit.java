// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.Request;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.audit.AuditEvent.Result;
import io.meridian.router.common.Access;
import io.meridian.router.service.RequestSession;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Writes deletions, access to signing keys, and denials to the audit log. No query is logged, as it may hold URLs. */
record QueueAudit(Audit log) {
    private static final String KEYS = "/v2/keys";
    private static final String RUNS = "/v2/workflows/runs/";

    void answered(Request request, RequestSession session, HttpResponseStatus status) {
        if (isAudited(request)) {
            Result result = resultOf(status);
            record(request, session, request.rawPath(), result, result == Result.DONE ? "" : "status " + status.code());
        }
    }

    /** @param pattern stands for the path, which may contain a destination */
    void denied(Request request, RequestSession session, String pattern) {
        record(request, session, pattern, Result.DENIED, "no permission for the queue");
    }

    private static boolean isAudited(Request request) {
        if (!request.method().equals(HttpMethod.DELETE)) {
            return request.rawPath().startsWith(KEYS);
        }
        // This is how every workflow run reports its success.
        return !(request.rawPath().startsWith(RUNS) && request.rawQuery().equals("cancel=false"));
    }

    private static Result resultOf(HttpResponseStatus status) {
        if (status.equals(HttpResponseStatus.GATEWAY_TIMEOUT)) {
            return Result.UNKNOWN;
        }
        return status.code() < HttpResponseStatus.BAD_REQUEST.code() ? Result.DONE : Result.FAILED;
    }

    private void record(Request request, RequestSession session, String path, Result result, String reason) {
        Access access = session.access();
        log.record(new AuditEvent(
                AuditEvent.Kind.COMMAND,
                session.actor().isEmpty() ? access.user() : session.actor() + " as " + access.user(),
                access.database(),
                session.auditAddress(),
                request.method() + " " + path,
                result,
                reason));
    }
}
