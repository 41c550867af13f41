// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.cache.ReadRequest;
import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.cache.ReadResult.Source;
import io.meridian.edge.cache.WrittenKeys;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeHealth;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Position;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.metadata.Consistency;
import io.meridian.rest.message.EdgeHeaders;
import io.meridian.rest.message.IdempotencyKey;
import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestPaths;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.parse.RequestParser;
import io.meridian.rest.signature.RequestNonce;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a request is served: by the edge itself, from the cache, or by an origin. Whatever is unusual about a
 * request sends it to an origin, so that the origin returns the error. Thread-safe.
 */
final class Dispatcher {
    private final EdgeCache cache;
    private final TunnelPool tunnels;
    private final EdgeCounters counters;
    private final CommandTable table;
    private final RequestParser parser;
    private final EdgeHealth health;
    private final RecentPositions positions = new RecentPositions();

    Dispatcher(
            EdgeCache cache,
            TunnelPool tunnels,
            EdgeCounters counters,
            CommandTable table,
            RequestParser parser,
            EdgeHealth health) {
        this.cache = cache;
        this.tunnels = tunnels;
        this.counters = counters;
        this.table = table;
        this.parser = parser;
        this.health = health;
    }

    /**
     * Serves a complete request.
     *
     * @param starter starts an exchange, in place of the request's previous one
     */
    void serve(EdgeRequest request, RequestBody body, Responder responder, Consumer<Exchange> starter) {
        RestRequest head = request.head();
        boolean isLive = head.path().equals(RestPaths.LIVE);
        if ((isLive || head.path().equals(RestPaths.READY)) && RestPaths.COMMAND_METHODS.contains(head.method())) {
            responder.respond(RestResponse.of(isLive ? health.liveness() : health.readiness()));
            return;
        }
        RequestCommands commands = RequestCommands.of(head, body.bytes(), parser);
        Call call = new Call(request, body, commands, responder, starter);
        if (!commands.areCacheable()) {
            call.passThrough();
        } else if (!call.tryCache()) {
            call.bypass();
        }
    }

    /** Passes on a request whose body is too large to buffer. */
    void stream(EdgeRequest request, RequestBody start, long length, Responder responder, Consumer<Exchange> starter) {
        List<WrittenKeys> keys = RequestCommands.keysOfStreamed(request.head(), parser, table);
        new Call(request, start, RequestCommands.NONE, responder, starter).proxy(keys, true, length, false);
    }

    /** One request on its way to the cache or an origin. Confined to its client's event loop. */
    private final class Call implements CachedReads.Outcome, ProxiedRequest.Observer {
        private final EdgeRequest request;
        private final RequestBody body;
        private final Responder responder;
        private final Consumer<Exchange> starter;
        private final RecentPositions.Session session;
        private RequestCommands commands;
        private List<WrittenKeys> written = List.of();
        private boolean isRead;

        Call(
                EdgeRequest request,
                RequestBody body,
                RequestCommands commands,
                Responder responder,
                Consumer<Exchange> starter) {
            this.request = request;
            this.body = body;
            this.commands = commands;
            this.responder = responder;
            this.starter = starter;
            this.session = positions.of(request);
        }

        boolean tryCache() {
            Credential credential = request.credential();
            HttpHeaders headers = request.headers();
            CacheControl control = CacheControl.of(request.head());
            Position position = session.highest();
            if (credential == null
                    || position == null
                    || control.isNoCache()
                    || commands.lines().size() > CachedReads.COMMANDS_MAX
                    || headers.contains(RequestNonce.HEADER)) {
                return false;
            }
            Consistency level;
            try {
                var _ = IdempotencyKey.in(headers);
                level = levelOf(headers);
            } catch (RestException | IllegalArgumentException _) {
                return false;
            }
            List<String> hosts = request.hosts();
            boolean hasSyncToken = headers.contains(ResponseEncoder.SYNC_TOKEN);
            starter.accept(new CachedReads(
                    cache,
                    commands.lines(),
                    position,
                    (line, at) -> new ReadRequest(
                            credential,
                            0,
                            line,
                            level,
                            hasSyncToken,
                            at,
                            control.maxAgeMillis(),
                            request.client().getAddress(),
                            hosts),
                    responder,
                    this));
            return true;
        }

        private static @Nullable Consistency levelOf(HttpHeaders headers) {
            String wanted = headers.get(ResponseEncoder.CONSISTENCY);
            return wanted == null ? null : Consistency.parse(wanted.trim());
        }

        @Override
        public void served(List<ReadResult.Served> results, Position position) {
            results.forEach(result -> counters.count(result.source().event()));
            positions.record(request, session, position);
            responder.respond(Responses.served(commands, results, position));
        }

        @Override
        public void bypass() {
            counters.add(EdgeEvent.BYPASS, commands.lines().size());
            passThrough();
        }

        @Override
        public void unavailable(Reply.Failure error) {
            counters.count(EdgeEvent.UNAVAILABLE);
            responder.respond(Responses.failure(request.head(), error));
        }

        void passThrough() {
            isRead = commands.areReads(table);
            // Without a token the request may be signed, and an origin refuses a signature that it has seen.
            boolean isRepeatable = (isRead && request.credential() != null)
                    || request.head().method().equals(HttpMethod.OPTIONS);
            proxy(commands.writtenKeys(), false, -1, isRepeatable);
        }

        void proxy(List<WrittenKeys> keys, boolean isStreamed, long declaredLength, boolean isRepeatable) {
            written = keys;
            // The response may take long, or be an endless stream.
            commands = RequestCommands.NONE;
            ProxiedRequest.Message message = new ProxiedRequest.Message(
                    length -> TunnelRequest.head(request, session.remembered(), length),
                    body,
                    isStreamed,
                    declaredLength,
                    isRepeatable);
            starter.accept(new ProxiedRequest(tunnels, counters, message, this, responder));
        }

        @Override
        public Reply.@Nullable Failure beforeSending(Channel origin, BooleanSupplier isInProgress) {
            Credential credential = Objects.requireNonNullElse(request.credential(), Credential.ANONYMOUS);
            InetAddress client = request.client().getAddress();
            cache.revocations().watch(origin, () -> credential, client, isInProgress);
            return cache.revocations().check(credential, client) == null ? null : RestErrors.UNAUTHORIZED;
        }

        @Override
        public void onResponse(HttpResponse head) {
            HttpHeaders headers = head.headers();
            Integer databaseId = headers.getInt(EdgeHeaders.WROTE);
            if (databaseId != null) {
                headers.remove(EdgeHeaders.WROTE);
                written.forEach(keys -> cache.wrote(databaseId, keys));
            }
            positions.record(request, session, Position.parse(headers.get(ResponseEncoder.SYNC_TOKEN, "")));
            if (isRead || (databaseId == null && isGraphqlResult(headers))) {
                Responses.cacheFields((name, value) -> headers.set(name, value), Source.MISS, 0);
            }
        }

        /** The edge does not parse GraphQL. A subscription's event stream keeps its own Cache-Control. */
        private boolean isGraphqlResult(HttpHeaders response) {
            RestRequest head = request.head();
            return head.path().equals(RestPaths.GRAPHQL)
                    && RestPaths.COMMAND_METHODS.contains(head.method())
                    && !response.contains(HttpHeaderNames.CACHE_CONTROL);
        }
    }
}
