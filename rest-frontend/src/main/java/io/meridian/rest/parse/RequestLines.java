// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.parse;

import io.meridian.engine.Args;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestFormat;
import io.meridian.rest.message.RestPaths;
import io.meridian.rest.message.RestRequest;
import java.util.List;

/** The command lines of a request. Nodes and edges share this, so that an edge sees each write of a node. */
public record RequestLines(Form form, List<Args> lines) {
    /** How the replies are arranged in the response. */
    public enum Form {
        SINGLE,
        PIPELINE,
        TRANSACTION
    }

    /** Whether a path names no command, so that the body may contain any. */
    public static boolean areInBody(String path) {
        return switch (path) {
            case "", "/", RestPaths.PIPELINE, RestPaths.TRANSACTION -> true;
            default -> false;
        };
    }

    /** Parses a request whose path is empty or starts with a slash. */
    public static RequestLines of(RestRequest request, byte[] body, RestFormat format, RequestParser plain)
            throws RestException {
        RequestParser parser = format.base64Request() ? plain.forBase64() : plain;
        String path = request.path();
        if (!areInBody(path)) {
            return new RequestLines(Form.SINGLE, List.of(parser.fromPath(path, request.query(), body)));
        }
        return switch (path) {
            case RestPaths.PIPELINE -> new RequestLines(Form.PIPELINE, parser.commands(body));
            case RestPaths.TRANSACTION -> new RequestLines(Form.TRANSACTION, parser.commands(body));
            default -> {
                List<Args> lines = parser.commandOrText(body);
                yield lines.size() > 1
                        ? new RequestLines(Form.TRANSACTION, lines)
                        : new RequestLines(Form.SINGLE, List.of(parser.checked(lines.getFirst())));
            }
        };
    }
}
