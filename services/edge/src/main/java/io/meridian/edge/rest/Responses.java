// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.ReadResult;
import io.meridian.edge.cache.ReadResult.Source;
import io.meridian.edge.link.Position;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.resp.RespWriter;
import io.meridian.rest.events.EventStream;
import io.meridian.rest.message.JsonReplies;
import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestFormat;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.parse.RequestLines;
import io.meridian.router.consistency.LastRead;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Builds the responses that the edge gives by itself, in the form that a node gives them. */
final class Responses {
    private static final ThreadLocal<JsonReplies> JSON = ThreadLocal.withInitial(JsonReplies::new);

    private Responses() {}

    /** The response to reads from the cache. Its headers describe the least fresh of them. */
    static RestResponse served(RequestCommands commands, List<ReadResult.Served> results, Position position) {
        Source source = Source.HIT;
        long ageMillis = 0;
        long stalenessMillis = 0;
        for (ReadResult.Served result : results) {
            if (source != Source.STALE && result.source() != Source.HIT) {
                source = result.source();
            }
            ageMillis = Math.max(ageMillis, result.ageMillis());
            stalenessMillis = Math.max(stalenessMillis, result.stalenessMillis());
        }
        ReadResult.Served last = results.getLast();
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(ResponseEncoder.SERVED_BY, last.region() + '/' + last.node());
        headers.put(ResponseEncoder.CONSISTENCY, last.level().text());
        if (stalenessMillis != LastRead.UNKNOWN) {
            headers.put(ResponseEncoder.STALENESS, Long.toString(stalenessMillis));
        }
        cacheFields(headers::put, source, ageMillis);
        return new RestResponse(
                HttpResponseStatus.OK,
                commands.format().resp2() ? RestResponse.OCTETS : RestResponse.JSON,
                new RestRequest.Body(Bytes.of(body(
                        commands, results.stream().map(ReadResult.Served::reply).toList()))),
                position.text(),
                null,
                headers);
    }

    private static byte[] body(RequestCommands commands, List<Reply> replies) {
        RestFormat format = commands.format();
        if (format.resp2()) {
            return resp2(replies);
        }
        return commands.form() == RequestLines.Form.SINGLE
                ? JSON.get().single(replies.getFirst(), format.base64())
                : JSON.get().many(replies, format.base64());
    }

    /** Adds the headers of every read. No shared cache may store it, because nothing would invalidate that copy. */
    static void cacheFields(ResponseEncoder.Fields fields, Source source, long ageMillis) {
        fields.put("age", Long.toString(TimeUnit.MILLISECONDS.toSeconds(ageMillis)));
        fields.put("meridian-cache", source.text());
        fields.put("cache-control", "private");
    }

    /** The response to a request that got none from an origin. A browser's EventSource gets one that it retries. */
    static RestResponse failure(RestRequest request, Reply.Failure failure) {
        if (EventStream.shouldStart(failure, request)) {
            byte[] comment = (": " + failure.line() + "\n\n").getBytes(StandardCharsets.UTF_8);
            return RestResponse.of(HttpResponseStatus.OK, EventStream.TYPE, comment);
        }
        return error(request, RestErrors.statusOf(failure), failure.line());
    }

    static RestResponse error(RestRequest request, HttpResponseStatus status, String line) {
        return RestFormat.ofRefused(request.path(), request.headers()).resp2()
                ? RestResponse.of(status, RestResponse.OCTETS, resp2(List.of(new Reply.Failure(line))))
                : RestResponse.error(status, line);
    }

    private static byte[] resp2(List<Reply> replies) {
        RespWriter writer = new RespWriter();
        replies.forEach(reply -> writer.write(reply, 2));
        return Arrays.copyOf(writer.array(), writer.length());
    }
}
