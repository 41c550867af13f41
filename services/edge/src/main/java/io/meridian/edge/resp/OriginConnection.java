// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.Revocations;
import io.meridian.edge.cache.WrittenKeys;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Credential;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.resp.ConnectionFaults;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.SessionState;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One client's own connection to an origin. Confined to the client's event loop.
 *
 * <p>It keeps the client's reads from the cache and its commands at the origin in one session: it raises the origin's
 * token before a command, and asks for the session's state afterwards.
 *
 * <p>A few rare sequences make it impossible to tell which reply belongs to which command, such as SUBSCRIBE inside a
 * transaction. From then on the connection is <em>unfollowed</em>: everything passes through.
 */
final class OriginConnection extends ByteToMessageDecoder {
    /**
     * Limit (edge-resp): Unanswered commands at the origin | {UNANSWERED_BYTES_MAX} of their keys, plus
     * {SentCommand.OVERHEAD_BYTES} each; {UNAUTHENTICATED_BYTES_MAX} if unauthenticated | Further commands wait
     *
     * <p>That is about 16,000 commands with short keys.
     */
    private static final long UNANSWERED_BYTES_MAX = 2 << 20;

    private static final long UNAUTHENTICATED_BYTES_MAX = 16 * 1024;

    /** The limit on the arguments that are kept for one change of state, or for all changes in a transaction. */
    private static final long CHANGE_BYTES_MAX = 64 * 1024;

    private static final Args NO_ARGUMENTS = new Args();
    private static final Args REPLIES_ON = Args.of("CLIENT", "REPLY", "ON");

    /** A command that lacks its subcommand. Its error aborts a transaction, like that of any refused command. */
    private static final Args INVALID = Args.of("MERIDIAN");

    private final RespContext services;
    private final Client client;
    private final ConnectionState state;
    private final Channel channel;
    private final Output output;
    private final ReplyRelay relay;
    private final Consumer<OriginConnection> onClosed;
    private final boolean wasPreferred;
    private boolean isReady;
    private Reply.@Nullable Failure refusal;
    private boolean isMatchingReplies = true;
    private boolean isOutputShutdown;

    // The token that the origin's session is known to cover.
    private String originToken = "";
    private boolean needsSessionState;
    private int sessionRequestsInFlight;
    private int sentSinceFlush;

    // What the state may be after the unanswered commands.
    private boolean mayBeQueuing;
    private boolean mayBeWatching;
    private boolean mayBeListening;
    private long changeBytes;

    /** @param onClosed runs when the channel has closed, for whatever reason */
    OriginConnection(RespContext services, Client client, Channel channel, Consumer<OriginConnection> onClosed) {
        this.services = services;
        this.client = client;
        this.state = client.state();
        this.channel = channel;
        this.output = new Output(channel, client.loop());
        this.relay = new ReplyRelay(services, client);
        this.onClosed = onClosed;
        this.wasPreferred = services.origins().isPreferred(channel);
    }

    /** Restores the client's state on the new channel. */
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        sendRequired(
                EdgeRequests.client(client.address(), client.hosts().stream().findFirst()));
        state.restoringCommands().forEach(this::sendRequired);
        // A name that was accepted during an outage may be forbidden to the user, and no command depends on it.
        state.namingCommands().forEach(line -> sendInternal(line, _ -> {}));
        raiseToken();
        requestSessionState();
        predictFromState();
    }

    // ---------------------------------------------------------------- the client's commands

    /**
     * Passes a command through.
     *
     * @param command null if it is unknown
     * @param isBarrier see {@link SentCommand.Passed}
     * @param rewrite changes the reply; null to pass it on as it is
     */
    void pass(@Nullable Command command, Args line, boolean isBarrier, @Nullable UnaryOperator<Reply> rewrite) {
        services.counters().count(EdgeEvent.RESP_PASSED);
        if (relay.unanswered() == 0) {
            predictFromState();
            raiseToken();
        }
        CommandKind kind = CommandKind.of(command);
        if (isMatchingReplies && !canMatchReplies(kind, line)) {
            isMatchingReplies = false;
            relay.expect(new SentCommand.RawRelay());
        }
        if (!isMatchingReplies) {
            output.write(line);
            return;
        }
        WrittenKeys keys = keysOf(kind, line);
        Args kept = kind.needsArguments() ? line.retained() : NO_ARGUMENTS;
        relay.expect(new SentCommand.Passed(kind, command, kept, line.count() - 1, keys, isBarrier, rewrite));
        // The edge discards the replies that the client has turned off, because it needs them itself.
        output.write(kind == CommandKind.REPLY_MODE && turnsRepliesOff(line) ? REPLIES_ON : line);
        sentSinceFlush++;
        needsSessionState |= kind.changesSession();
        predict(kind);
        if ((kind == CommandKind.RESET && line.count() == 1) || (kind.isLogin() && mayReport())) {
            // Only the origin knows which database the client is now in, and so whose entries its writes invalidate.
            requestSessionState();
        }
    }

    /** A pool may watch on one connection and read on another, where an old entry would pass for the watched value. */
    private static WrittenKeys keysOf(CommandKind kind, Args line) {
        if (kind == CommandKind.WATCH) {
            return WrittenKeys.ofWatch(line);
        }
        return kind == CommandKind.WRITE ? WrittenKeys.of(line) : WrittenKeys.NONE;
    }

    /** Answers a command with an error of the edge's, at its place among the replies. */
    void refuse(Reply.Failure error) {
        pass(null, INVALID, true, _ -> error);
    }

    /** The error for a credential that another origin refuses, if any. Also watches the current login. */
    Reply.@Nullable Failure checkRevocation(Credential credential) {
        Revocations revocations = services.cache().revocations();
        InetAddress address = client.address().getAddress();
        revocations.watch(channel, state::credential, address, () -> !isReplaceable());
        return revocations.check(channel, credential, address);
    }

    private static boolean turnsRepliesOff(Args line) {
        return line.count() == 3 && (line.isWord(2, "OFF") || line.isWord(2, "SKIP"));
    }

    private boolean canMatchReplies(CommandKind kind, Args line) {
        if (mayBeQueuing && (kind == CommandKind.SUBSCRIPTION || kind == CommandKind.REPLY_MODE)) {
            return false;
        }
        // A login to another database ends subscriptions without a confirmation.
        if (mayBeListening && kind.isLogin() && line.hasWord(0, "AUTH")) {
            return false;
        }
        if (kind.needsArguments()) {
            changeBytes = line.heapBytes() + (mayBeQueuing ? changeBytes : 0);
        }
        return changeBytes <= CHANGE_BYTES_MAX;
    }

    private void predictFromState() {
        mayBeQueuing = state.isQueuing();
        mayBeWatching = state.isInTransaction();
        mayBeListening = state.isListening();
    }

    private void predict(CommandKind kind) {
        if (kind == CommandKind.EXEC && mayBeQueuing) {
            mayBeQueuing = false;
            mayBeWatching = false;
        }
        if (kind == CommandKind.MULTI && !mayBeQueuing) {
            mayBeQueuing = true;
            changeBytes = 0;
        }
        mayBeWatching |= kind == CommandKind.WATCH;
        mayBeListening |=
                kind == CommandKind.SUBSCRIPTION || kind == CommandKind.MONITOR || kind == CommandKind.TRACKING;
    }

    // ---------------------------------------------------------------- the edge's commands

    private void sendInternal(Args line, Consumer<Reply> onReply) {
        relay.expect(new SentCommand.Internal(onReply));
        output.write(line);
        sentSinceFlush++;
    }

    /** Sends a command without which the client's commands must not run. */
    private void sendRequired(Args line) {
        sendInternal(line, this::checkAccepted);
    }

    private boolean checkAccepted(Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            // Later on, the client's commands may have run, and this error would say that they have not.
            refusal = isReady ? null : failure;
            close();
            return false;
        }
        return true;
    }

    private void raiseToken() {
        String token = state.position().text();
        if (!token.equals(originToken)) {
            originToken = token;
            sendRequired(EdgeRequests.raise(token));
        }
    }

    private boolean mayReport() {
        return isMatchingReplies && !isOutputShutdown && !mayBeQueuing && !mayBeWatching && !mayBeListening;
    }

    private void requestSessionState() {
        needsSessionState = false;
        sessionRequestsInFlight++;
        sendInternal(EdgeRequests.session(), reply -> {
            if (checkAccepted(reply)) {
                sessionRequestsInFlight--;
                state.adopt(SessionState.of(reply));
                originToken = state.position().text();
                isReady = true;
            }
        });
    }

    /**
     * Sends the buffered commands. A report delays later commands until the earlier ones are answered, so it follows
     * only commands that are not part of a longer pipeline.
     *
     * @param isAwaited whether a command waits for the connection to become {@linkplain #isQuiet quiet}
     */
    void flush(boolean isAwaited) {
        if (relay.unanswered() == 0) {
            predictFromState();
        }
        if (needsSessionState && mayReport() && (isAwaited || relay.unanswered() <= sentSinceFlush)) {
            requestSessionState();
        }
        sentSinceFlush = 0;
        output.flush();
        channel.config().setAutoRead(client.output().isWritable());
    }

    // ---------------------------------------------------------------- what the session may do

    /** Whether the client's state has been restored. */
    boolean isReady() {
        return isReady;
    }

    /** The error with which the origin has refused the client or its state, if any. */
    Reply.@Nullable Failure refusal() {
        return refusal;
    }

    boolean hasCapacity() {
        long bytesMax = state.isAuthenticated() ? UNANSWERED_BYTES_MAX : UNAUTHENTICATED_BYTES_MAX;
        return output.isWritable() && relay.unansweredBytes() < bytesMax;
    }

    boolean isMatchingReplies() {
        return isMatchingReplies;
    }

    /** Whether the client has all its replies. */
    boolean isClientServed() {
        return isMatchingReplies && relay.isClientServed();
    }

    /** Whether the client has all its replies, and the edge knows all that it can know about the session. */
    boolean isQuiet() {
        return isClientServed() && relay.unanswered() == 0 && (!needsSessionState || state.isBoundToOrigin());
    }

    /** Whether the client could continue on another connection without noticing. */
    boolean isReplaceable() {
        boolean isSessionKnown = !needsSessionState && (sessionRequestsInFlight == 0 || !isReady);
        return isClientServed() && isSessionKnown && !state.isBoundToOrigin();
    }

    /** Whether a new read has to follow earlier commands to the origin. */
    boolean hasBarrier() {
        return !isMatchingReplies || relay.hasBarrier();
    }

    boolean mayBeBlocked() {
        return relay.mayBeBlocked();
    }

    /**
     * Whether the edge has come to prefer another origin. That is never so for a connection that the preferred origin
     * refused, because its replacement might be refused too, without end.
     */
    boolean isSuperseded() {
        return wasPreferred && !services.origins().isPreferred(channel);
    }

    // ---------------------------------------------------------------- the channel

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        relay.relay(in);
        if (!client.output().isWritable()) {
            channel.config().setAutoRead(false);
        }
    }

    /** Unlike the decoder's own version, this does not read on while the client applies backpressure. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        discardSomeReadBytes();
        client.resume();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            client.resume();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        output.flush();
        onClosed.accept(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ConnectionFaults.log(ClientPort.text(channel.remoteAddress()), cause);
        close();
    }

    /** Tells the origin that no command follows. It answers the earlier ones, cancels a blocked one, and closes. */
    void shutdownOutput() {
        if (!isOutputShutdown) {
            isOutputShutdown = true;
            output.flushThen(() -> ClientTls.shutdownOutput((DuplexChannel) channel));
        }
    }

    /**
     * Gives up the unanswered commands after the channel has closed.
     *
     * @param isClientOpen whether the client can still be told so
     */
    void abandon(boolean isClientOpen) {
        boolean isLost = isClientOpen && !isOutputShutdown && refusal == null;
        if (isLost) {
            services.origins().reportFailure(channel);
        }
        relay.abandon(isLost);
    }

    void close() {
        relay.stop();
        var _ = channel.close();
    }
}
