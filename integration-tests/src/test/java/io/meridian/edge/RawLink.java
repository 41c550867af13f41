// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.edge.protocol.LinkGrant;
import io.meridian.router.edge.protocol.Progress;
import io.meridian.router.token.SessionToken;
import io.meridian.router.token.SessionTokens;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A cache link without an edge, which shows a test every message of the origin in order. */
final class RawLink implements AutoCloseable {
    /** Stands for an invalidation of all keys. */
    static final String ALL = "(all)";

    private static final long AWAIT_NANOS = Duration.ofMinutes(1).toNanos();

    private final RespConnection connection;
    private final List<String> invalidated = new ArrayList<>();
    private Progress progress = new Progress("", Long.MAX_VALUE, 0, 0, 0);
    private boolean isReset;

    RawLink(InetSocketAddress origin) {
        this.connection = RespConnection.open("link", origin, 2);
    }

    /** Opens a link with a REST token. */
    static RawLink open(InetSocketAddress origin, String token) {
        RawLink link = new RawLink(origin);
        var _ = link.login(EdgeRequests.linkWithToken(Bytes.of(token)));
        return link;
    }

    LinkGrant login(Args request) {
        return LinkGrant.of(successful(request));
    }

    Fill read(String command) {
        return Fill.of(successful(EdgeRequests.read(0, line(command))));
    }

    static Args line(String command) {
        return Args.of(CommandLine.split(command));
    }

    private Reply successful(Args request) {
        Reply reply = send(request);
        if (reply instanceof Reply.Failure failure) {
            throw new AssertionError(failure.line());
        }
        return reply;
    }

    /** The error line with which the origin must answer a request. */
    String refusal(Args request) {
        if (send(request) instanceof Reply.Failure failure) {
            return failure.line();
        }
        throw new AssertionError("no error for " + request);
    }

    /** Returns the request's reply, and records the pushes before it. */
    Reply send(Args request) {
        Reply message = replyOf(connection.send(List.of(request.bytesFrom(0))).getFirst());
        while (message instanceof Reply.Push push) {
            record(push);
            message = replyOf(connection.receive());
        }
        return message;
    }

    /** Receives pushes until the latest progress meets a condition. */
    Progress awaitProgress(Predicate<Progress> condition) {
        long startNanos = System.nanoTime();
        while (!condition.test(progress)) {
            if (System.nanoTime() - startNanos > AWAIT_NANOS) {
                throw new AssertionError("the last progress is " + progress);
            }
            long before = progress.sincePingMillis();
            record((Reply.Push) replyOf(connection.receive()));
            if (before < 5_000 && progress.sincePingMillis() >= 5_000) {
                // The origin stops pushing to a silent edge.
                var _ = send(EdgeRequests.ping(progress.ping()));
            }
        }
        return progress;
    }

    Progress awaitProgress(String token) {
        return awaitProgress(latest -> covers(latest.token(), token));
    }

    /** Receives pushes until the reset; throws if the connection ends without one. */
    void awaitReset() {
        var _ = awaitProgress(_ -> isReset);
    }

    /** The keys that were invalidated since the last call. */
    List<String> takeInvalidated() {
        List<String> keys = List.copyOf(invalidated);
        invalidated.clear();
        return keys;
    }

    private void record(Reply.Push push) {
        if (Progress.isProgress(push)) {
            progress = Progress.of(push);
        } else if (Progress.isReset(push)) {
            isReset = true;
        } else if (push.items().getLast() instanceof Reply.Array keys) {
            keys.items()
                    .forEach(key -> invalidated.add(((Reply.Bulk) key).bytes().toString()));
        } else {
            invalidated.add(ALL);
        }
    }

    static boolean covers(String token, String other) {
        List<SessionToken.Seen> own = seenIn(token);
        return seenIn(other).stream()
                .allMatch(wanted -> own.stream()
                        .anyMatch(one -> one.group().equals(wanted.group()) && one.index() >= wanted.index()));
    }

    private static List<SessionToken.Seen> seenIn(String token) {
        return SessionTokens.parseUnchecked(token).map(SessionToken::seen).orElse(List.of());
    }

    static Reply replyOf(RespValue value) {
        return switch (value) {
            case RespValue.Status status -> new Reply.Status(status.text().toString());
            case RespValue.Failure failure -> new Reply.Failure(failure.bytes());
            case RespValue.Int number -> Reply.Int.of(number.value());
            case RespValue.Bulk bulk -> new Reply.Bulk(bulk.bytes());
            case RespValue.Nil _ -> Reply.NIL;
            case RespValue.Items several -> {
                List<Reply> items =
                        several.items().stream().map(RawLink::replyOf).toList();
                yield several.mark() == '>' ? new Reply.Push(items) : new Reply.Array(items);
            }
            case RespValue.Scalar scalar -> throw new AssertionError("an origin does not send " + scalar);
        };
    }

    @Override
    public void close() {
        connection.close();
    }
}
