// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.WrittenKeys;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.origin.MessageDecoder;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes an origin's output on to its client as it arrives, and matches the replies in it with the commands sent.
 * Confined to the event loop.
 */
final class ReplyRelay {
    private static final Reply.Failure WRITE_LOST =
            FailureKind.UNKNOWN.failure("the edge lost its origin, and the command may have been applied");
    private static final Reply.Failure OTHER_LOST =
            FailureKind.CLUSTERDOWN.failure("the edge lost its origin, nothing was applied");

    /** What happens to the bytes of a frame. */
    private enum Route {
        /** A message or a confirmation, which is passed on even if replies are off. */
        PUSH,
        FORWARD,
        DISCARD,
        /** A reply that the edge reads itself. */
        CAPTURE,
        /** An error that belongs to no command. It is discarded, and the origin closes the connection next. */
        UNASKED
    }

    private final RespContext services;
    private final Client client;
    private final ConnectionState state;
    private final FrameScanner scanner = new FrameScanner();
    private final ArrayDeque<SentCommand> unanswered = new ArrayDeque<>(2);
    private long unansweredBytes;
    private int passed;
    private int barriers;
    private int blocking;
    private int confirmations;
    private boolean isStopped;
    private @Nullable QueuedCommands queued;

    private Route route = Route.FORWARD;
    private boolean isError;
    private boolean isDenied;
    private boolean isQueued;
    private Reply captured = Reply.NIL;
    private final MessageDecoder decoder = new MessageDecoder(reply -> captured = reply);

    ReplyRelay(RespContext services, Client client) {
        this.services = services;
        this.client = client;
        this.state = client.state();
    }

    /** Stops relaying, even in the middle of a buffer. */
    void stop() {
        isStopped = true;
    }

    void expect(SentCommand command) {
        unanswered.add(command);
        count(command, 1);
    }

    private void count(SentCommand sent, int change) {
        if (sent instanceof SentCommand.Passed command) {
            unansweredBytes += change * command.heapBytes();
            passed += change;
            barriers += command.isBarrier() ? change : 0;
            blocking += command.mayBlock() ? change : 0;
        }
    }

    /** Relays the bytes, except a last one that begins a frame: it takes two to tell what the frame is. */
    void relay(ByteBuf in) {
        while (in.isReadable()) {
            if (isStopped) {
                in.skipBytes(in.readableBytes());
                return;
            }
            int from = in.readerIndex();
            if (!scanner.isInside()) {
                if (unanswered.peek() instanceof SentCommand.RawRelay) {
                    client.output().write(in, from, in.readableBytes());
                    in.skipBytes(in.readableBytes());
                    return;
                }
                if (in.readableBytes() < 2) {
                    return;
                }
                beginFrame(in.getByte(from), in.getByte(from + 1));
            }
            boolean isComplete = scanner.scan(in);
            int length = in.readerIndex() - from;
            if (route == Route.CAPTURE) {
                decoder.decode(in.slice(from, length));
            }
            // The frame takes effect first, so that a write's keys are invalidated before the client has its reply.
            if (isComplete) {
                endFrame();
            }
            if (isVisible()) {
                client.output().write(in, from, length);
            }
        }
    }

    private boolean isVisible() {
        return route == Route.PUSH || route == Route.FORWARD;
    }

    private void beginFrame(byte type, byte second) {
        scanner.begin();
        isError = type == '-';
        // NOAUTH or NOPERM. A user who may not write must not be able to empty the cache.
        isDenied = isError && second == 'N';
        isQueued = state.isQueuing() && type == '+' && second == 'Q';
        route = isPush(type, second) ? Route.PUSH : routeOfReply();
    }

    private boolean isPush(byte type, byte second) {
        return switch (type) {
            case '>' -> true;
            // A line of MONITOR starts with a time.
            case '+' -> state.isMonitoring() && second >= '0' && second <= '9';
            // A subscriber's only array that is a reply is that of PING, which has two elements.
            case '*' -> (state.isResp2Subscriber() && second != '2') || awaitedSubscription() != null;
            default -> false;
        };
    }

    private SentCommand.@Nullable Passed awaitedSubscription() {
        return unanswered.peek() instanceof SentCommand.Passed command && command.kind() == CommandKind.SUBSCRIPTION
                ? command
                : null;
    }

    private Route routeOfReply() {
        if (!(unanswered.peek() instanceof SentCommand.Passed command)) {
            return unanswered.isEmpty() ? Route.UNASKED : Route.CAPTURE;
        }
        boolean isMuted = state.isMuted();
        if (command.kind() == CommandKind.REPLY_MODE && !isError) {
            isMuted = !command.line().isWord(2, "ON");
        } else if (command.kind() == CommandKind.RESET && !isError) {
            isMuted = false;
        }
        if (isMuted) {
            return Route.DISCARD;
        }
        return command.rewrite() == null ? Route.FORWARD : Route.CAPTURE;
    }

    private void endFrame() {
        if (route == Route.PUSH) {
            endPush();
        } else if (route != Route.UNASKED) {
            endReply();
        }
    }

    private void endReply() {
        switch (unanswered.poll()) {
            case SentCommand.Internal internal -> internal.onReply().accept(captured);
            case SentCommand.Passed command -> {
                if (route == Route.CAPTURE) {
                    Reply rewritten = Objects.requireNonNull(command.rewrite()).apply(captured);
                    client.output().write(rewritten, state.protocol());
                }
                answered(command);
            }
            case SentCommand.RawRelay _ -> throw new IllegalStateException("the connection is no longer followed");
            case null -> throw new IllegalStateException("no command awaits a reply");
        }
    }

    /** A subscription command is answered by one confirmation for each name, or else for each subscription ended. */
    private void endPush() {
        SentCommand.Passed command = awaitedSubscription();
        if (command != null && scanner.confirmedCount() >= 0) {
            long left = state.subscriptions().confirmed(command.name(), scanner.confirmedCount());
            confirmations++;
            if (command.argumentCount() == 0 ? left == 0 : confirmations == command.argumentCount()) {
                confirmations = 0;
                unanswered.remove();
                answered(command);
            }
        }
    }

    private void answered(SentCommand.Passed command) {
        count(command, -1);
        state.replied();
        if (isQueued) {
            queued = queued == null ? new QueuedCommands() : queued;
            queued.add(command);
            return;
        }
        if (mayHaveTakenEffect(command)) {
            invalidateKeysOf(command);
        }
        CommandKind kind = command.kind();
        // Some take effect even if they fail: a rejected EXEC ends its transaction, and a failed WATCH aborts one.
        if (!isError
                || kind == CommandKind.SYNC
                || kind == CommandKind.WATCH
                || (kind == CommandKind.EXEC && state.isQueuing())) {
            state.apply(kind, command.line());
        }
        if (queued != null && !state.isQueuing()) {
            if (kind == CommandKind.EXEC) {
                queued.applyTo(state, scanner);
            }
            queued = null;
        }
    }

    /** True after most errors too, because a script keeps what it wrote before it failed. */
    private boolean mayHaveTakenEffect(SentCommand.Passed command) {
        return !isError
                || !(isDenied
                        || command.kind() == CommandKind.WATCH
                        || command.keys().isAll());
    }

    private void invalidateKeysOf(SentCommand.Passed command) {
        invalidate(command.keys());
        if (command.kind() == CommandKind.EXEC && queued != null) {
            queued.written().forEach(this::invalidate);
        }
    }

    private void invalidate(WrittenKeys keys) {
        if (!keys.isEmpty() && state.isAuthenticated()) {
            state.knownDatabaseId()
                    .ifPresentOrElse(
                            id -> services.cache().wrote(id, keys),
                            () -> services.cache().wroteToUnknownDatabase(state.credential(), keys));
        }
    }

    /**
     * Gives up the remaining commands, because no reply will arrive. Their keys are left to the origin's invalidations:
     * only a reply shows that the client may write, and no level promises to see a write whose outcome is unknown.
     *
     * @param withErrors whether to answer them with errors, as far as that is possible
     */
    void abandon(boolean withErrors) {
        boolean mayReply = withErrors && !(scanner.isInside() && isVisible());
        for (SentCommand sent : unanswered) {
            mayReply &= !(sent instanceof SentCommand.RawRelay);
            if (sent instanceof SentCommand.Passed command) {
                boolean mayWrite =
                        command.kind() != CommandKind.READ && !command.kind().needsArguments();
                if (mayWrite && withErrors) {
                    services.counters().count(EdgeEvent.UNKNOWN_OUTCOME);
                }
                // It is not known which of the later replies the client expects.
                mayReply &= command.kind() != CommandKind.REPLY_MODE && command.kind() != CommandKind.SUBSCRIPTION;
                if (mayReply) {
                    client.reply(mayWrite ? WRITE_LOST : OTHER_LOST);
                }
            }
        }
        unanswered.clear();
    }

    /** The number of unanswered commands, including the edge's own. */
    int unanswered() {
        return unanswered.size();
    }

    long unansweredBytes() {
        return unansweredBytes;
    }

    /** Whether the client has all its replies, and no part of a message is missing. */
    boolean isClientServed() {
        return passed == 0 && !(scanner.isInside() && route == Route.PUSH);
    }

    boolean hasBarrier() {
        return barriers > 0;
    }

    boolean mayBeBlocked() {
        return blocking > 0;
    }
}
