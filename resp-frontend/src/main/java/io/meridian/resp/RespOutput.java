// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Session.ReplyMode;
import io.meridian.engine.entry.RetainedReply;
import io.meridian.router.LoopContext;
import io.meridian.router.RouterSession;
import io.meridian.router.budget.UnreadReplies;
import io.meridian.router.budget.UnreadReplies.Loss;
import io.meridian.router.common.ReplySink;
import io.meridian.router.listener.IoUringSockets;
import io.meridian.router.listener.WriteProgress;
import io.meridian.router.session.Reads;
import io.meridian.router.stats.Incident;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The output of one connection: queues replies in command order, and writes them as fast as the client reads.
 *
 * <p>A reply waits for the earlier replies and for space in the socket. A push message waits for the replies to all
 * commands accepted before it, so a client sees the result of a read before the notification that invalidates it.
 * Confined to the event loop.
 */
final class RespOutput {
    private static final Logger LOG = LoggerFactory.getLogger(RespOutput.class);
    /** A string of at least this length is written directly from its array, without a copy into the writer. */
    private static final int ZERO_COPY_BYTES_MIN = 16 * 1024;
    /** How many items of a large reply are written before yielding to the event loop's other clients. */
    private static final int ITEMS_PER_ITERATION = 5000;
    /** How many bytes are buffered before they are passed to the channel. */
    private static final int CHUNK_BYTES = 64 * 1024;
    /** How long an asynchronous flush of an unauthenticated client's output may take. */
    private static final long SOCKET_WAIT_MILLIS = 1_000;

    /**
     * Limit (resp): Unread replies above {UNCOUNTED_BYTES_MAX}, or above {SMALL_REPLY_BYTES_MAX} behind that much, per
     * node | The node's memory budget. A string counts once for all clients of an event loop | A read gets
     * {@code BUSY}. A write gets {@code UNKNOWN applied, but …} once nearly all of the budget is in use. A client
     * that reads nothing for {Frontends.UNREAD_MILLIS_MAX} is then disconnected
     */
    private static final int UNCOUNTED_BYTES_MAX = 64 * 1024;

    private static final int SMALL_REPLY_BYTES_MAX = 1024;

    /**
     * Limit (resp): Unread messages beyond the first {UNCOUNTED_BYTES_MAX} of each client, per node | The node's memory
     * budget | A client that has more than {TIGHT_MESSAGE_BYTES_MAX} of them is disconnected
     */
    private static final int TIGHT_MESSAGE_BYTES_MAX = 256 * 1024;

    private static final String NO_MEMORY = "too many large replies on this node are waiting for clients to read them";

    private static final byte[] EMPTY = new byte[0];

    private final RespConnection connection;
    private final RespLimits limits;
    private final RespLoop loop;
    private final LoopContext loopContext;
    private final ChannelHandlerContext context;
    private final RouterSession session;
    private final Runnable deferredFlush = this::runDeferredFlush;
    private final BooleanSupplier spill = this::spill;
    private final ReplyQueue replies;
    private final SlowClientWatchdog watchdog;
    private State state = State.OPEN;
    // The slot of the command that is being passed to the session, and the array that holds its arguments.
    private ReplyQueue.@Nullable Slot currentSlot;
    private byte[] argumentArray = EMPTY;
    private @Nullable RespWriter writer;
    // The unwritten remainder of the current large string.
    private Bytes remainder = Bytes.EMPTY;
    // The items of the large reply that is being written, and the position in them. Empty between replies.
    private List<Reply> items = List.of();
    private int nextItem;
    private long itemsBytes;
    // Whether the current large reply has yielded to other clients.
    private boolean isYielding;
    // An upper bound on the unread bytes that belong to push messages.
    private long messageBytes;
    private long submittedBytes;
    // The value of submittedBytes when the channel's writability was last checked.
    private long checkedBytes;
    private boolean isFlushScheduled;
    // Whether an unauthenticated client's output is at its limit, and has not been offered to the socket yet.
    private boolean isAwaitingSocket;

    /** The state of the output, which determines what happens to a new reply. */
    enum State {
        /** A reply is written as soon as all earlier ones are. */
        OPEN,
        /** The socket is full. Replies are queued until the client reads. */
        BLOCKED,
        /** The last reply was passed to the channel. The connection closes once it is sent. */
        FINISHED,
        /** The connection is closed or about to be. Replies are discarded. */
        CLOSED
    }

    RespOutput(
            RespConnection connection,
            RespLimits limits,
            RespLoop loop,
            LoopContext loopContext,
            ChannelHandlerContext context,
            RouterSession session) {
        this.connection = connection;
        this.limits = limits;
        this.loop = loop;
        this.loopContext = loopContext;
        this.context = context;
        this.session = session;
        this.replies = new ReplyQueue(limits.commandsMax(), this::onReply);
        this.watchdog = new SlowClientWatchdog(
                connection,
                this,
                new WriteProgress(context.channel(), () -> submittedBytes),
                limits,
                context.executor());
    }

    // ---------------------------------------------------------------- reply slots

    /**
     * Reserves a slot for the next command's reply. Must be followed by {@link #finishSlot}.
     *
     * @param isMuted whether the reply is suppressed
     * @param arguments the array that currently holds the command's arguments; a queued reply that refers to it is
     *     copied
     */
    ReplySink reserveSlot(boolean isMuted, byte[] arguments) {
        ReplyQueue.Slot slot = replies.add(isMuted);
        currentSlot = slot;
        argumentArray = arguments;
        return slot;
    }

    /** Records whether the session accepted the command. If it did not, the slot is removed. */
    void finishSlot(boolean isAccepted) {
        ReplyQueue.Slot slot = currentSlot;
        currentSlot = null;
        // Drop the reference: the array may be as large as the largest command.
        argumentArray = EMPTY;
        if (slot == null || state == State.CLOSED) {
            return;
        }
        if (isAccepted) {
            slot.isWrite = session.acceptedWrite();
        } else {
            replies.removeLast();
        }
    }

    /** Removes the slot of the last command, which gets no reply. */
    void removeLastSlot() {
        if (state != State.CLOSED) {
            replies.removeLast();
        }
    }

    /**
     * OFF and SKIP suppress the reply to the CLIENT REPLY command itself, but ON does not (networking.c,
     * clientReplyCommand).
     */
    void mode(ReplyMode wanted) {
        if (currentSlot != null) {
            currentSlot.isMuted = wanted != ReplyMode.ON;
        }
    }

    /** Appends a reply that belongs to no command. */
    void append(boolean isMuted, Reply reply) {
        replies.add(isMuted).reply(reply);
    }

    /**
     * Sends a push message after the replies to all accepted commands, except a blocked command, whose reply may take
     * hours. A client whose unread messages exceed the output limit is disconnected immediately, because backpressure
     * cannot slow messages down.
     */
    void push(Reply message) {
        if (isFinished()) {
            return;
        }
        long bytes = ReplySize.onWire(message, limits.outputBytesMax());
        // Unread replies do not count, because the client may be in the middle of reading them.
        messageBytes = Math.min(messageBytes, unreadBytes()) + bytes;
        boolean isCounted = messageBytes > UNCOUNTED_BYTES_MAX;
        UnreadReplies.Held held = isCounted && messageBytes <= limits.outputBytesMax()
                ? tryHold(message, bytes, messageBytes > TIGHT_MESSAGE_BYTES_MAX ? Loss.PERMANENT : Loss.UNACCEPTABLE)
                : null;
        if (messageBytes > limits.outputBytesMax() || (isCounted && held == null)) {
            LOG.warn("disconnecting {}: it does not read its messages", connection.remoteAddress());
            closeForUnreadOutput();
        } else {
            // CLIENT REPLY OFF suppresses only replies, not messages (networking.c, prepareClientToWrite).
            ReplyQueue.Slot slot = session.isBlocked() ? replies.addBeforeLast() : replies.add(false);
            slot.held = held;
            put(slot, message, bytes, isBlocked() && messageBytes <= TIGHT_MESSAGE_BYTES_MAX && loop.isNew(message));
        }
    }

    private UnreadReplies.@Nullable Held tryHold(Reply reply, long bytes, Loss loss) {
        return loopContext.unreadReplies().tryHold(session.chargedDatabase(), reply, bytes, loss);
    }

    /**
     * Whether so much output is queued that no command should be processed until {@link RespConnection#resume}.
     *
     * <p>Also true in the middle of a large reply. A reply queued behind it could refer to arguments that were
     * overwritten since, or be encoded after a change of protocol version.
     */
    boolean isFull() {
        return !items.isEmpty() || replies.isFull() || isAwaitingSocket;
    }

    boolean isBlocked() {
        return state == State.BLOCKED;
    }

    /** Whether the client has read all that it can, and this node has yet to answer one of its commands. */
    boolean owesReply() {
        return state == State.OPEN && !replies.isEmpty() && !session.isBlocked();
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    // ---------------------------------------------------------------- replies

    private void onReply(ReplyQueue.Slot slot, Reply result) {
        if (state == State.CLOSED) {
            return;
        }
        // A subscription is confirmed by a push message, which is never suppressed.
        slot.isMuted &= !(result instanceof Reply.Push);
        long bytesMax = Math.min(limits.replyBytesMax(), session.replyBytesMax());
        // A reply within the limit may hold as much again in its form for the other protocol.
        long bytes = slot.isMuted ? 0 : ReplySize.onWire(result, 2 * bytesMax);
        Reply reply = result;
        if (slot.isMuted) {
            reply = Reply.OK;
        } else if (bytes > bytesMax && ReplySize.exceeds(result, bytesMax)) {
            reply = ReplySize.tooLarge(result, bytesMax, slot.isWrite);
            bytes = 0;
        } else {
            boolean isWrittenNow = replies.isFirst(slot) && !isBlocked();
            reply = currentSlot == slot ? detachFromInput(result, isWrittenNow) : result;
            reply = isWrittenNow ? reply : RetainedReply.of(reply);
            if (bytes > SMALL_REPLY_BYTES_MAX && bytes + replies.bytes() > UNCOUNTED_BYTES_MAX) {
                slot.held = tryHold(reply, bytes, lossOf(slot, reply));
                if (slot.held == null) {
                    reply = (slot.isWrite ? FailureKind.APPLIED : FailureKind.BUSY).failure(NO_MEMORY);
                    bytes = 0;
                }
            }
        }
        Reads.Page page =
                reply instanceof Reply.Failure && !(result instanceof Reply.Failure) ? session.deliveredPage() : null;
        if (page == null) {
            put(slot, reply, bytes, slot.held == null && (isBlocked() || !replies.isFirst(slot)));
        } else {
            page.drop(slot);
        }
    }

    private static Loss lossOf(ReplyQueue.Slot slot, Reply reply) {
        if (reply instanceof Reply.Push || reply instanceof Reply.Failure) {
            // The confirmation of a subscription, or what happened to a command.
            return Loss.UNACCEPTABLE;
        }
        return slot.isWrite ? Loss.PERMANENT : Loss.RETRIABLE;
    }

    private void put(ReplyQueue.Slot slot, Reply reply, long bytes, boolean isSmall) {
        replies.fill(slot, reply, bytes, isSmall);
        if (replies.isFirst(slot)) {
            drain();
        }
        if (isBlocked()) {
            startWatchdog();
            reportBuffers();
        }
    }

    /**
     * Copies a string that points into the command's own arguments (ECHO), unless it is written immediately. The next
     * command overwrites that array.
     */
    // Identity is intended: the question is whether this is the input array.
    @SuppressWarnings("ReferenceEquality")
    private Reply detachFromInput(Reply result, boolean isWrittenNow) {
        if (result instanceof Reply.Bulk bulk
                && bulk.bytes().array() == argumentArray
                && !(isWrittenNow && bulk.bytes().length() < ZERO_COPY_BYTES_MIN)) {
            return new Reply.Bulk(bulk.bytes().copy());
        }
        return result;
    }

    private void drain() {
        while (state == State.OPEN && !isYielding) {
            Reply reply = isInsideReply() ? null : replies.poll();
            if (reply == null && !isInsideReply()) {
                break;
            }
            writeOrClose(reply);
        }
        if (replies.hasDrained()) {
            connection.resume();
        }
        if (!connection.isProcessing()) {
            scheduleFlush();
        }
    }

    /**
     * Writes a reply, and closes the connection if that fails, because nothing can follow a partial reply.
     *
     * @param reply null to continue the current reply
     */
    private void writeOrClose(@Nullable Reply reply) {
        try {
            if (reply != null) {
                write(reply);
            } else if (!remainder.isEmpty()) {
                writeRemainder();
            } else {
                writeItems();
            }
            if (writer != null && writer.length() > chunkBytes()) {
                submit();
            }
            if (submittedBytes != checkedBytes) {
                checkWritability();
            }
        } catch (RuntimeException | OutOfMemoryError failed) {
            closeFor(failed);
        }
    }

    private void closeFor(Throwable failed) {
        LOG.error("closing the connection from {}: cannot encode a reply", connection.remoteAddress(), failed);
        closeNow();
    }

    private int chunkBytes() {
        return connection.authenticated() ? CHUNK_BYTES : RespLimits.UNAUTHENTICATED_CHUNK_BYTES;
    }

    private void write(Reply reply) {
        if (reply instanceof Reply.Bulk bulk && bulk.bytes().length() >= ZERO_COPY_BYTES_MIN) {
            writer().bulkHeader(bulk.bytes().length());
            submit();
            remainder = bulk.bytes();
            writeRemainder();
        } else if (reply instanceof Reply.Aggregate) {
            List<Reply> rest =
                    writer().writeUpToLongTail(reply, session.client().protocol(), ITEMS_PER_ITERATION);
            if (!rest.isEmpty()) {
                // So many items never refer to the command's arguments, which the next command overwrites.
                items = rest;
                itemsBytes = replies.polledBytes();
                writeItems();
            }
        } else {
            writer().write(reply, session.client().protocol());
        }
    }

    /** Writes one chunk of a large string. The channel copies it off the heap, so write only what can be sent soon. */
    private void writeRemainder() {
        int count = Math.min(remainder.length(), CHUNK_BYTES);
        send(Unpooled.wrappedBuffer(remainder.array(), remainder.offset(), count));
        if (count < remainder.length()) {
            remainder = Bytes.of(remainder.array(), remainder.offset() + count, remainder.length() - count);
        } else {
            remainder = Bytes.EMPTY;
            writer().bulkEnd();
        }
    }

    private void writeItems() {
        int end = Math.min(items.size(), nextItem + ITEMS_PER_ITERATION);
        while (nextItem < end && state != State.CLOSED) {
            writer().write(items.get(nextItem++), session.client().protocol());
        }
        if (nextItem < items.size()) {
            isYielding = true;
            // Schedule it for the next iteration: a task from execute() might run before the loop polls its sockets.
            var _ = context.executor().schedule(this::resumeWriting, 0, TimeUnit.NANOSECONDS);
        } else {
            endItems();
        }
    }

    private void resumeWriting() {
        isYielding = false;
        if (state != State.CLOSED) {
            drain();
            if (items.isEmpty()) {
                connection.resume();
            }
        }
    }

    private void endItems() {
        items = List.of();
        nextItem = 0;
    }

    /** Whether a large reply is partially written. */
    private boolean isInsideReply() {
        return !remainder.isEmpty() || !items.isEmpty();
    }

    private RespWriter writer() {
        RespWriter out = writer;
        if (out == null) {
            out = loop.borrow();
            out.spillTo(spill);
            writer = out;
        }
        return out;
    }

    /** Passes the buffered part of a large reply to the channel while the rest is still being encoded. */
    private boolean spill() {
        submit();
        if (!context.channel().isWritable()) {
            context.flush();
        }
        return state != State.CLOSED && context.channel().isActive();
    }

    /** Passes the writer's buffered bytes to the channel. */
    private void submit() {
        RespWriter out = writer;
        if (out == null || out.length() == 0) {
            return;
        }
        if (state == State.CLOSED) {
            out.clear();
            return;
        }
        ByteBuf buffer = context.alloc().directBuffer(out.length());
        buffer.writeBytes(out.array(), 0, out.length());
        // Clear first, so that a reentrant call from the channel cannot submit the same bytes twice.
        out.clear();
        send(buffer);
    }

    private void send(ByteBuf bytes) {
        submittedBytes += bytes.readableBytes();
        session.traffic().written(bytes.readableBytes());
        var _ = context.write(bytes, context.voidPromise());
    }

    /**
     * Flushes if the channel is full. If it stays full, stops writing replies and processing commands until the client
     * reads.
     */
    private void checkWritability() {
        checkedBytes = submittedBytes;
        if (state == State.CLOSED
                || (connection.authenticated() && context.channel().isWritable())) {
            return;
        }
        context.flush();
        if (!connection.authenticated() && unsentBytes() > RespLimits.UNAUTHENTICATED_OUTPUT_MAX) {
            if (IoUringSockets.flushesAsynchronously(context.channel())) {
                awaitSocket();
            } else {
                disconnectUnauthenticated();
            }
        } else if (!context.channel().isWritable()) {
            state = State.BLOCKED;
            connection.pause();
            startWatchdog();
        }
    }

    /** Stops processing commands until the socket has taken the output, and disconnects the client if it does not. */
    private void awaitSocket() {
        if (isAwaitingSocket) {
            return;
        }
        isAwaitingSocket = true;
        var timeout =
                context.executor().schedule(this::disconnectUnauthenticated, SOCKET_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
            timeout.cancel(false);
            isAwaitingSocket = false;
            connection.resume();
        });
    }

    private void disconnectUnauthenticated() {
        LOG.debug("disconnecting {}: it is unauthenticated and does not read its replies", connection.remoteAddress());
        closeForUnreadOutput();
    }

    /**
     * Writes the queued replies if the channel is writable again.
     *
     * @return whether the output is no longer blocked
     */
    boolean unblock() {
        if (isBlocked() && context.channel().isWritable()) {
            state = State.OPEN;
            drain();
        }
        return !isBlocked();
    }

    // ---------------------------------------------------------------- slow clients

    /** The unsent bytes in the channel's outbound buffer, including Netty's overhead per entry. */
    long unsentBytes() {
        return WriteProgress.unsentBytes(context.channel());
    }

    /** The bytes that the client has not read: unsent bytes, plus those not yet passed to the channel. */
    long unreadBytes() {
        long remainingItemBytes = items.isEmpty() ? 0 : itemsBytes * (items.size() - nextItem) / items.size();
        return replies.bytes() + remainder.length() + remainingItemBytes + unsentBytes();
    }

    /** Whether the node's budget could not keep as much again as this client has left unread. */
    boolean holdsScarceMemory() {
        long bytes = unreadBytes();
        return bytes > UNCOUNTED_BYTES_MAX
                && !loopContext.budget().keeps(Use.REPLIES, session.chargedDatabase(), bytes);
    }

    /** An estimate of the unread bytes. May be called from any thread. */
    long approximateUnreadBytes() {
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        return replies.bytes() + (unsent == null ? 0 : unsent.totalPendingWriteBytes());
    }

    /** Starts the watchdog, which disconnects the client if it has to make progress and does not. */
    void startWatchdog() {
        watchdog.start();
    }

    // ---------------------------------------------------------------- flushing and closing

    void scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loopContext.atIterationEnd(deferredFlush);
        }
    }

    private void runDeferredFlush() {
        isFlushScheduled = false;
        flush();
    }

    /** Sends the buffered output. If the connection is closing, closes it after the last reply. */
    void flush() {
        if (isFinished()) {
            return;
        }
        try {
            submit();
        } catch (RuntimeException | OutOfMemoryError failed) {
            closeFor(failed);
            return;
        }
        releaseWriter();
        context.flush();
        if (connection.isClosing() && !isInsideReply() && replies.isEmpty()) {
            state = State.FINISHED;
            var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> connection.closeGracefully());
            startWatchdog();
        } else {
            checkWritability();
        }
        reportBuffers();
    }

    /** Replies count only while the client does not read, because otherwise they wait for this node. */
    private void reportBuffers() {
        connection.reportBuffers(isBlocked() ? replies.smallBytes() : 0);
    }

    /** Like {@link #closeNow}, and counts a disconnection for exceeding the output limit. */
    void closeForUnreadOutput() {
        session.count(Incident.OUTPUT_LIMIT_DISCONNECTION);
        closeNow();
    }

    /** Counts a disconnection for exceeding an input limit. */
    void countInputLimit() {
        session.count(Incident.INPUT_LIMIT_DISCONNECTION);
    }

    /** Closes the connection and discards the unwritten replies. */
    void closeNow() {
        discard();
        connection.stopProcessing();
        var _ = context.close();
    }

    /** Whether no more bytes will be passed to the channel. */
    boolean isFinished() {
        return state == State.FINISHED || state == State.CLOSED;
    }

    /** Stops writing and discards the queued replies. */
    void discard() {
        state = State.CLOSED;
        replies.clear();
        remainder = Bytes.EMPTY;
        endItems();
        releaseWriter();
    }

    private void releaseWriter() {
        RespWriter out = writer;
        if (out != null) {
            out.spillTo(null);
            loop.recycle(out);
            writer = null;
        }
    }
}
