// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.engine.CommandException;
import io.meridian.http.HttpException;
import io.meridian.http.Peer;
import io.meridian.http.Request;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.queue.common.UserIds;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.service.Caller;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Optional;
import java.util.stream.Stream;

/** Admits the callers of webhooks, who have no token. Thread-safe. */
final class Webhooks {
    static final String DATABASE_PARAMETER = "database";

    /**
     * Limit (messages): Request to the queue's API: body | Twice {@code limits.request-bytes}; {BODY_BYTES_MAX} for a
     * webhook. All webhooks share the part of the request budget that one created database has | 413; they wait
     */
    private static final int BODY_BYTES_MAX = 1 << 20;

    private static final int USER_ID_CHARS_MAX = 64;

    private final NodeClock clock;
    private final UserIds userIds;
    private final Credentials credentials;
    private final WebhookRates rates = new WebhookRates();

    Webhooks(UserIds userIds, Credentials credentials, NodeClock clock) {
        this.clock = clock;
        this.userIds = userIds;
        this.credentials = credentials;
    }

    /** The one answer for an unknown database, run or event. */
    static HttpException notFound() {
        return new HttpException(HttpResponseStatus.NOT_FOUND, "webhook not found");
    }

    Caller callerOf(Request head, String userId) {
        // The frontend has checked the header's syntax.
        if (Long.parseLong(
                        head.headers().get(HttpHeaderNames.CONTENT_LENGTH, "0").strip())
                > BODY_BYTES_MAX) {
            throw new HttpException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "a webhook's body can have at most " + BODY_BYTES_MAX + " bytes");
        }
        if (userId.length() > USER_ID_CHARS_MAX || !isDecodable(head.rawPath())) {
            return new Caller.Anonymous();
        }
        // Before the rate, because the frontend repeats a head whose lookup is pending.
        Optional<Access> access = userIds.find(userId).flatMap(this::open);
        if (!rates.admits(userId, clientOf(head), clock.nanos())) {
            throw new HttpException(HttpResponseStatus.TOO_MANY_REQUESTS, "too many requests to webhooks");
        }
        return access.<Caller>map(opened -> new Caller.Guest(opened, BODY_BYTES_MAX))
                .orElseGet(Caller.Anonymous::new);
    }

    /** Status 400 from the handler would show that the database exists. */
    private static boolean isDecodable(String path) {
        try {
            var _ = QueryStringDecoder.decodeComponent(path);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** A session needs a user. Any will do, because no ACL rule applies to the handler's operations. */
    private Optional<Access> open(Database database) {
        Optional<Access> access = Stream.concat(
                        Stream.of(User.DEFAULT), database.users().stream().map(User::name))
                .flatMap(user -> credentials.openAs(database.id(), user).stream())
                .findFirst();
        if (access.filter(Access::isProvisional).isPresent()) {
            throw new CommandException(RouterErrors.LOOKUP_PENDING);
        }
        return access;
    }

    void found(Request request) {
        rates.found(request.rawPathParameter(DATABASE_PARAMETER), clientOf(request));
    }

    private static String clientOf(Request request) {
        return Peer.clientOf(request.peer().remote());
    }
}
