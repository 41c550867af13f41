// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.Names;
import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.json.Json;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers with a list that is ordered by name, which it reads page by page.
 *
 * <p>QStash's lists are bare arrays with all items. One that is too large is refused, since its client could not tell
 * that it was cut. With the parameter {@code count} the response is one page instead, and a header has the next page's
 * cursor.
 */
public final class NamedList {
    private static final String CURSOR_HEADER = "Upstash-Cursor";
    private static final int BYTES_MAX = 16 << 20;
    /**
     * Limit (messages): List of schedules, queues, flow-control keys or URL groups | {READS_MAX} reads; no further one
     * after {BYTES_MAX} | 413, or a cursor if the request has {@code count}
     */
    private static final int READS_MAX = 100;

    private final Parameters parameters;

    /** Reads a request that may also have these parameters of the list's own. */
    public NamedList(QueueCall call, String... others) {
        this.parameters = Parameters.of(
                call.request(),
                Stream.concat(Stream.of("count", "cursor"), Stream.of(others)).collect(Collectors.toSet()));
    }

    public Parameters parameters() {
        return parameters;
    }

    /**
     * Reads and renders the list.
     *
     * @param pageAfter reads the items whose names sort after the given one
     */
    public <T> Response respond(
            Function<String, NamePage<T>> pageAfter, Function<T, String> name, Function<T, JsonNode> json) {
        int room = parameters.has("count") ? parameters.count(0) : Integer.MAX_VALUE;
        String cursor = parameters
                .one("cursor")
                .map(given -> Names.require("cursor", given))
                .orElse("");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write('[');
        for (int reads = 0; reads < READS_MAX && room > 0 && out.size() < BYTES_MAX; reads++) {
            NamePage<T> page = pageAfter.apply(cursor);
            List<T> taken = page.items().subList(0, Math.min(room, page.items().size()));
            for (T item : taken) {
                if (out.size() > 1) {
                    out.write(',');
                }
                out.writeBytes(Json.bytesOf(json.apply(item)));
            }
            room -= taken.size();
            cursor = taken.size() < page.items().size() ? name.apply(taken.getLast()) : page.next();
            if (cursor.isEmpty()) {
                break;
            }
        }
        if (!cursor.isEmpty() && !parameters.has("count")) {
            throw new HttpException(
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    "the list is too large for one response; read it in parts with the parameter 'count', and pass the header "
                            + CURSOR_HEADER + " as 'cursor'");
        }
        out.write(']');
        Response response = Response.of(HttpResponseStatus.OK, Response.JSON, out.toByteArray());
        return cursor.isEmpty() ? response : response.withHeader(CURSOR_HEADER, cursor);
    }
}
