// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import graphql.GraphQLError;
import graphql.language.SourceLocation;
import java.util.List;
import java.util.Objects;

/** Refuses a GraphQL request before any of its fields has run. */
public final class InvalidRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    // An error may quote the document, so without these limits the response could be many times its size.
    private static final int PROBLEMS_MAX = 20;
    private static final int MESSAGE_CHARS_MAX = 500;

    /** The {@code code} in an error's extensions. The first four are those of Apollo Server. */
    public enum Code {
        BAD_REQUEST,
        GRAPHQL_PARSE_FAILED,
        GRAPHQL_VALIDATION_FAILED,
        BAD_USER_INPUT,
        LIMIT_EXCEEDED,
        METHOD_NOT_ALLOWED
    }

    public record Problem(String message, List<Location> locations) {
        public Problem {
            message = message.length() > MESSAGE_CHARS_MAX ? message.substring(0, MESSAGE_CHARS_MAX) + "..." : message;
        }
    }

    /** A position in the document, counted from 1. */
    public record Location(int line, int column) {}

    private final Code code;
    private final transient List<Problem> problems;

    public InvalidRequestException(Code code, String message) {
        this(code, List.of(new Problem(message, List.of())));
    }

    private InvalidRequestException(Code code, List<Problem> problems) {
        super(problems.getFirst().message(), null, false, false);
        this.code = code;
        this.problems = problems;
    }

    static InvalidRequestException of(Code code, List<? extends GraphQLError> errors) {
        return new InvalidRequestException(
                code,
                errors.stream()
                        .limit(PROBLEMS_MAX)
                        .map(InvalidRequestException::problem)
                        .toList());
    }

    private static Problem problem(GraphQLError error) {
        List<SourceLocation> locations = Objects.requireNonNullElse(error.getLocations(), List.of());
        return new Problem(
                String.valueOf(error.getMessage()),
                locations.stream()
                        .filter(at -> at != null && at.getLine() > 0)
                        .limit(PROBLEMS_MAX)
                        .map(at -> new Location(at.getLine(), at.getColumn()))
                        .toList());
    }

    /** The error for a request with more than the allowed number of something. */
    public static InvalidRequestException tooMany(String what, long limit) {
        return new InvalidRequestException(Code.LIMIT_EXCEEDED, "too many " + what + ". Limit: " + limit);
    }

    public Code code() {
        return code;
    }

    public List<Problem> problems() {
        return problems;
    }
}
