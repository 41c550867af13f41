// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import io.meridian.kafka.manage.TopicManagement;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Permission;
import io.meridian.management.redis.DataAccess;
import io.meridian.management.redis.DataGrant;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens a database's topics for a caller, who acts as one of that database's users; see {@link DataAccess}. */
public record TopicAccess(DataAccess access, TopicManagement management) {
    static final String BASE = "/v2/kafka/";

    static Endpoint.Builder named(String name, String summary) {
        return Endpoint.named(name, summary, Permission.USE_DATA);
    }

    <R> R read(ApiCall call, String database, Function<TopicManagement.Request, R> work) {
        return run(call, access.open(call, database), work);
    }

    /** Makes a change that is not audited, such as producing a record. */
    <R> R write(ApiCall call, String database, Function<TopicManagement.Request, R> work) {
        return run(call, openForChange(call, database), work);
    }

    /** Makes a change, and adds it to the owner's audit log. */
    <R> R change(
            ApiCall call,
            String database,
            AuditAction action,
            String detail,
            Function<TopicManagement.Request, R> work) {
        DataGrant grant = openForChange(call, database);
        R result = run(call, grant, work);
        DataAccess.audit(call, grant, action, detail);
        return result;
    }

    /** Like {@link #change}, without a result. */
    void apply(
            ApiCall call, String database, AuditAction action, String detail, Consumer<TopicManagement.Request> work) {
        var _ = change(call, database, action, detail, request -> {
            work.accept(request);
            return true;
        });
    }

    /** A read-only user may commit offsets as a consumer, but a read-only credential changes nothing here. */
    private DataGrant openForChange(ApiCall call, String database) {
        if (call.principal().isReadOnly()) {
            throw ApiErrors.forbidden("Readonly API key or token: it cannot change anything");
        }
        return access.open(call, database);
    }

    private <R> R run(ApiCall call, DataGrant grant, Function<TopicManagement.Request, R> work) {
        return management.run(
                new TopicManagement.Caller(
                        grant.access(),
                        grant.origin(),
                        call.request().peer().remote().getAddress(),
                        grant.actor()),
                work);
    }
}
