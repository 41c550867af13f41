// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.BodyStream;
import io.meridian.http.Call;
import io.meridian.http.ErrorFormat;
import io.meridian.http.Response;
import io.meridian.http.StreamPump;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;

/** Serves a request that carries no commands: it matched a route, or its method cannot carry any. */
final class RouteExchange implements Exchange, StreamPump.Sink {
    private final RestConnection connection;
    private final ChannelHandlerContext context;
    private final RestRequest request;

    RouteExchange(RestConnection connection, ChannelHandlerContext context, RestRequest request) {
        this.connection = connection;
        this.context = context;
        this.request = request;
    }

    @Override
    public void start() {
        Call call = request.call();
        if (call == null) {
            // OPTIONS is a CORS preflight, whose headers ResponseEncoder adds.
            boolean isPreflight = request.method().equals(HttpMethod.OPTIONS);
            respond(Response.empty(isPreflight ? HttpResponseStatus.OK : HttpResponseStatus.METHOD_NOT_ALLOWED));
            return;
        }
        CompletableFuture<Response> response = call.run(request.body().array(), ErrorFormat.JSON);
        if (response.isDone()) {
            respond(response.join());
        } else {
            var _ = response.thenAcceptAsync(later -> connection.orFail(() -> respond(later)), context.executor());
        }
    }

    private void respond(Response response) {
        BodyStream body = response.stream().orElse(null);
        if (body == null) {
            connection.respondWhenReady(() -> RestResponse.of(response), request);
        } else if (connection.isClosed()) {
            body.close();
        } else {
            connection.openStream(RestResponse.of(response), request);
            StreamPump.start(body, context.channel(), this, request.method().equals(HttpMethod.HEAD));
        }
    }

    @Override
    public ChannelFuture write(ByteBuf chunk, boolean isLast) {
        return connection.wire().writeChunk(context, chunk, isLast);
    }

    @Override
    public void abort(Throwable cause) {
        connection.wire().fail(context, cause);
    }
}
