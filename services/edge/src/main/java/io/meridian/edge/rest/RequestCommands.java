// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.cache.WrittenKeys;
import io.meridian.engine.Args;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestFormat;
import io.meridian.rest.message.RestPaths;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.parse.RequestLines;
import io.meridian.rest.parse.RequestLines.Form;
import io.meridian.rest.parse.RequestParser;
import java.util.List;

/** The commands of a request, as an origin will parse them. */
record RequestCommands(Form form, RestFormat format, List<Args> lines) {
    /** For a request without commands, or with malformed ones: only an origin knows what to do with it. */
    static final RequestCommands NONE = new RequestCommands(Form.SINGLE, RestFormat.JSON, List.of());

    private static final byte[] NO_BODY = new byte[0];

    /** Parses a complete request. The path of another API, such as the queue's, yields an unknown command. */
    static RequestCommands of(RestRequest request, byte[] body, RequestParser parser) {
        String path = request.path();
        if (!RestPaths.COMMAND_METHODS.contains(request.method()) || !(path.isEmpty() || path.startsWith("/"))) {
            return NONE;
        }
        try {
            RestFormat format = RestFormat.of(path, request.headers());
            RequestLines read = RequestLines.of(request, body, format, parser);
            return new RequestCommands(read.form(), format, read.lines());
        } catch (RestException _) {
            // The origin returns the error.
            return NONE;
        }
    }

    /** Assumes the worst of a body that is too large to buffer, unless the path shows that it writes no key. */
    static List<WrittenKeys> keysOfStreamed(RestRequest request, RequestParser parser, CommandTable table) {
        boolean mayWrite = RequestLines.areInBody(request.path())
                || of(request, NO_BODY, parser).lines.stream()
                        .anyMatch(line -> table.find(line).orElse(null) instanceof Command.Write);
        return mayWrite ? List.of(WrittenKeys.ALL) : List.of();
    }

    boolean areReads(CommandTable table) {
        return !lines.isEmpty()
                && lines.stream().allMatch(line -> table.find(line).orElse(null) instanceof Command.Read);
    }

    /** A transaction is not cacheable, because its reads must see one state. */
    boolean areCacheable() {
        return form != Form.TRANSACTION && !lines.isEmpty() && lines.stream().allMatch(EdgeCache::isCacheable);
    }

    List<WrittenKeys> writtenKeys() {
        return lines.stream()
                .map(WrittenKeys::of)
                .filter(keys -> !keys.isEmpty())
                .toList();
    }
}
