// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.http.Response;
import io.meridian.http.Takeover;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Json;
import io.meridian.management.json.Shape;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One operation of the API: its paths, the permission that it needs, the types of its body and result, and its handler.
 * The routes and the OpenAPI document are both derived from it.
 *
 * @param name the {@code operationId}, which also names the operation in the node's audit log
 * @param allowsDatabaseTokens whether a database's token may call it, for that database
 * @param isMounted whether the handler runs before the body is read, and returns a takeover
 * @param takesLargeBody see {@link Builder#takesLargeBody}
 * @param body empty if it takes none
 * @param result the shape of a JSON result; empty if only {@code rawTypes} describe the result
 * @param rawTypes the content types of a result that the handler renders itself
 * @param handler may block; it throws an {@link HttpException} or a {@link ControlException} to refuse
 */
public record Endpoint(
        String name,
        String summary,
        Permission permission,
        boolean allowsDatabaseTokens,
        boolean isMounted,
        boolean takesLargeBody,
        List<Binding> bindings,
        List<Parameter> parameters,
        Optional<Shape> body,
        Optional<Shape> result,
        List<String> rawTypes,
        Function<ApiCall, Response> handler) {
    /** A longer list is streamed in chunks of this size, so that a slow reader holds little memory. */
    private static final int CHUNK_ELEMENTS = 64;

    /** A method and a path pattern, as in {@link Route}. */
    public record Binding(HttpMethod method, String path) {}

    /** An optional parameter in the query or in a header. */
    public record Parameter(String name, boolean isHeader, String description) {}

    public static Builder named(String name, String summary, Permission permission) {
        return new Builder(name, summary, permission);
    }

    /** Collects the paths and parameters. Each {@code returns} method takes the handler, and completes the endpoint. */
    public static final class Builder {
        private final String name;
        private final String summary;
        private final Permission permission;
        private final List<Binding> bindings = new ArrayList<>();
        private final List<Parameter> parameters = new ArrayList<>();
        private boolean allowsDatabaseTokens;
        private boolean isMounted;
        private boolean takesLargeBody;

        private Builder(String name, String summary, Permission permission) {
            this.name = name;
            this.summary = summary;
            this.permission = permission;
            this.allowsDatabaseTokens = permission == Permission.USE_DATA;
        }

        /** Lets a database's token call it. The handler must then show nothing but that token's database. */
        public Builder allowsDatabaseTokens() {
            allowsDatabaseTokens = true;
            return this;
        }

        /** Allows a body of {@link ApiDispatcher#LARGE_BODY_BYTES_MAX}, with strings of any length. */
        public Builder takesLargeBody() {
            takesLargeBody = true;
            return this;
        }

        /** Adds a path. Call it again for each spelling that some client uses. */
        public Builder at(HttpMethod method, String path) {
            bindings.add(new Binding(method, path));
            return this;
        }

        public Builder query(String parameter, String description) {
            parameters.add(new Parameter(parameter, false, description));
            return this;
        }

        public Builder header(String parameter, String description) {
            parameters.add(new Parameter(parameter, true, description));
            return this;
        }

        public <R extends Record> Endpoint returns(Class<R> result, Function<ApiCall, R> handler) {
            return build(Optional.empty(), Shape.of(result), call -> json(handler.apply(call)));
        }

        public <B extends Record, R extends Record> Endpoint returns(
                Class<B> body, Class<R> result, BiFunction<ApiCall, B, R> handler) {
            Shape shape = Shape.of(body);
            return build(
                    Optional.of(shape), Shape.of(result), call -> json(handler.apply(call, read(call, shape, body))));
        }

        /** The list's elements may be computed on access: a long one is read later, on other threads. */
        public <R> Endpoint returnsList(Class<R> element, Function<ApiCall, List<R>> handler) {
            return build(Optional.empty(), new Shape.ListOf(Shape.of(element)), call -> array(handler.apply(call)));
        }

        /** The result is the JSON string {@code "OK"}. */
        public Endpoint returnsOk(Consumer<ApiCall> handler) {
            return build(Optional.empty(), Shape.Scalar.STRING, call -> {
                handler.accept(call);
                return json("OK");
            });
        }

        public <B extends Record> Endpoint returnsOk(Class<B> body, BiConsumer<ApiCall, B> handler) {
            Shape shape = Shape.of(body);
            return build(Optional.of(shape), Shape.Scalar.STRING, call -> {
                handler.accept(call, read(call, shape, body));
                return json("OK");
            });
        }

        /** For a result that is not JSON. */
        public Endpoint returnsRaw(List<String> contentTypes, Function<ApiCall, Response> handler) {
            return build(Optional.empty(), Optional.empty(), contentTypes, handler);
        }

        /**
         * For a request that another frontend reads and answers.
         *
         * @param body only describes the body; empty if there is none
         */
        public Endpoint mounts(Optional<Shape> body, List<String> contentTypes, Function<ApiCall, Takeover> handler) {
            isMounted = true;
            return build(body, Optional.empty(), contentTypes, call -> Response.takenOver(handler.apply(call)));
        }

        private Endpoint build(Optional<Shape> body, Shape result, Function<ApiCall, Response> handler) {
            return build(body, Optional.of(result), List.of(), handler);
        }

        private Endpoint build(
                Optional<Shape> body,
                Optional<Shape> result,
                List<String> rawTypes,
                Function<ApiCall, Response> handler) {
            if (bindings.isEmpty()) {
                throw new IllegalStateException("the endpoint " + name + " has no path");
            }
            // An endpoint without a body still refuses a malformed one, so that a broken client changes nothing.
            Function<ApiCall, Response> checked = body.isPresent()
                    ? handler
                    : call -> {
                        var _ = ApiErrors.validated(
                                () -> Json.parse(call.request().body()));
                        return handler.apply(call);
                    };
            return new Endpoint(
                    name,
                    summary,
                    permission,
                    allowsDatabaseTokens,
                    isMounted,
                    takesLargeBody,
                    List.copyOf(bindings),
                    List.copyOf(parameters),
                    body,
                    result,
                    List.copyOf(rawTypes),
                    checked);
        }

        private <B> B read(ApiCall call, Shape shape, Class<B> type) {
            JsonNode body = ApiErrors.validated(() -> {
                byte[] bytes = call.request().body();
                JsonNode parsed = takesLargeBody ? Json.parseLarge(bytes) : Json.parse(bytes);
                shape.check(parsed, "");
                return parsed;
            });
            return Json.convert(body, type);
        }
    }

    private static Response json(Object value) {
        return Response.of(HttpResponseStatus.OK, Response.JSON, Json.write(value));
    }

    static Response array(List<?> elements) {
        if (elements.size() <= CHUNK_ELEMENTS) {
            return json(elements);
        }
        AtomicInteger position = new AtomicInteger();
        return Response.stream(
                Response.JSON,
                () -> CompletableFuture.supplyAsync(
                        () -> chunk(elements, position.getAndAdd(CHUNK_ELEMENTS)), Thread::startVirtualThread));
    }

    private static Optional<byte[]> chunk(List<?> elements, int from) {
        if (from >= elements.size()) {
            return Optional.empty();
        }
        int to = Math.min(elements.size(), from + CHUNK_ELEMENTS);
        byte[] array = Json.write(elements.subList(from, to));
        // Only the first chunk keeps its opening bracket, and only the last its closing one.
        array[0] = (byte) (from == 0 ? '[' : ',');
        return Optional.of(to == elements.size() ? array : Arrays.copyOf(array, array.length - 1));
    }
}
