// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Session;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.router.LoopContext;
import io.meridian.router.RouterSession;
import io.meridian.router.budget.ClientBuffers;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.Connection;
import io.meridian.router.listener.ClientPort;
import io.meridian.time.NodeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Kafka client's connection: starts its requests one at a time, each on a virtual thread, and writes their
 * responses in the same order. An idle connection has no thread.
 *
 * <p>Confined to the event loop, except for {@link #kill}. No request starts while the client is not reading.
 */
final class KafkaConnection extends ChannelInboundHandlerAdapter implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final ThreadFactory HANDLERS =
            Thread.ofVirtual().name("kafka-request").factory();

    /**
     * Limit (kafka): Unanswered requests of a connection | {IN_FLIGHT_MAX}; one without access to a database | The
     * socket is not read
     *
     * <p>Java's producer has five requests in flight; librdkafka's has any number.
     */
    private static final int IN_FLIGHT_MAX = 16;

    private static final int CLIENT_NAME_CHARS_MAX = 128;
    private static final long USERS_RETRY_MILLIS = 50;

    /**
     * Limit (kafka): SASL logins of a connection | One | The connection is closed; after a failure, with a delay of
     * {FAILED_LOGIN_DELAY_MILLIS}
     *
     * <p>As in Kafka. It slows down a client that retries, and hides how long the check of its password took.
     */
    private static final long FAILED_LOGIN_DELAY_MILLIS = 100;

    /**
     * Limit (kafka): Frames beyond {RequestBudget.SHORT_BYTES_MAX} per connection | The budget for large requests that
     * RESP also uses | The socket is not read. A connection that stalls for {STALL_MILLIS / 2} to {STALL_MILLIS} while
     * others wait for its budget is closed
     *
     * <p>Limit (kafka): Unwritten responses | {STALL_MILLIS} to {STALL_MILLIS * 2} in which the client reads less than
     * about 200 KB. No further request starts while more than
     * {io.netty.channel.WriteBufferWaterMark.DEFAULT_HIGH_WATER_MARK:bytes} are unwritten | The connection is closed
     */
    private static final long STALL_MILLIS = 15_000;

    /**
     * How long a node that is cut off keeps a new connection. It may be the last one of its region, so it names itself
     * as the leader. A consumer that has asked it asks another broker only after a disconnect.
     */
    private static final long CUT_OFF_MILLIS = 4_000;

    private final NodeClock clock;
    private final PortContext port;
    private final Channel channel;
    private final LoopContext loop;
    private final FrameReader frames;
    private final WriteTimeout writeTimeout;
    // The requests whose responses have not been passed to the socket, in order.
    private final ArrayDeque<Slot> slots = new ArrayDeque<>();
    private @Nullable Open open;
    private Exchange.@Nullable Peer peer;
    // The request whose handler is running; null if there is none.
    private @Nullable Slot running;
    // The login's frame, which waits for the earlier responses. No later frame is taken until it is answered.
    private FrameReader.@Nullable Frame loginFrame;
    // The timer that continues the login; null unless it is delayed.
    private @Nullable Future<?> loginDelay;
    private @Nullable Future<?> deadline;
    private @Nullable Future<?> stallCheck;
    // What the previous check found: the partial frame, and the oldest request.
    private FrameReader.@Nullable Frame checkedFrame;
    private @Nullable Slot checkedSlot;
    private long activeNanos;
    private boolean isInputShutdown;
    // Whether no further request starts.
    private boolean isStopped;
    private boolean closesWhenAnswered;

    private record Open(
            RouterSession session,
            SessionChannel commands,
            RoutedTopicSession topics,
            SaslLogin login,
            ClientBuffers.Account buffers) {}

    private static final class Slot {
        private final FrameReader.Frame frame;
        private final ApiKeys key;
        private @Nullable Exchange exchange;
        private Exchange.@Nullable Outcome outcome;

        Slot(FrameReader.Frame frame, ApiKeys key) {
            this.frame = frame;
            this.key = key;
        }
    }

    KafkaConnection(PortContext port, Channel channel) {
        this.clock = port.clock();
        this.activeNanos = clock.nanos();
        this.port = port;
        this.channel = channel;
        this.loop = port.node().router().loopContext(channel.eventLoop());
        this.writeTimeout = new WriteTimeout(channel, STALL_MILLIS);
        this.frames = new FrameReader(
                port.node().router().requestBudget(),
                () -> open().session.access().map(Access::databaseId).orElse(0),
                () -> onLoop(this::advance));
    }

    private Open open() {
        return Objects.requireNonNull(open);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        RouterSession session = loop.open(KafkaFrontend.INSTANCE, this);
        session.client().library("LIB-NAME", "kafka");
        SessionChannel commands =
                new SessionChannel(session, loop, port.limits().requestBytesMax(), clock);
        open = new Open(
                session,
                commands,
                new RoutedTopicSession(port.node(), commands),
                new SaslLogin(port, session, this, channel.alloc()),
                loop.clientBuffers().open(this::evict));
        port.counts().connected();
        startLoginDeadline();
        if (isCutOff()) {
            var _ = schedule(this::closeIfCutOff, CUT_OFF_MILLIS);
        }
    }

    private boolean isCutOff() {
        return port.node().router().cutOffDetector().reason().isPresent();
    }

    private void closeIfCutOff() {
        if (channel.isActive() && isCutOff()) {
            open().session.disconnectSoon();
        }
    }

    private void startLoginDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
        deadline = schedule(
                this::checkDeadline,
                Math.min(port.limits().loginMillis(), port.limits().idleMillis()));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        open().session.traffic().read(bytes.readableBytes());
        if (isStopped || closesWhenAnswered) {
            bytes.release();
        } else {
            frames.add(bytes);
            advance();
        }
    }

    // ---------------------------------------------------------------- requests

    /** Does whatever has become possible: takes frames, starts the next request, or closes. */
    private void advance() {
        if (!channel.isActive()) {
            return;
        }
        if (!isStopped) {
            try {
                do {
                    readFrames();
                } while (advanceLogin());
            } catch (InvalidRequestException refused) {
                if (refused instanceof FrameReader.TooLargeException
                        && open().session.access().isPresent()) {
                    warnOfOversized(refused);
                }
                refuseInput(String.valueOf(refused.getMessage()));
            }
            startNext();
            // Reading goes on during a long Fetch, so that a disconnect is noticed.
            channel.config().setAutoRead(!frames.hasBacklog() && !isInputShutdown);
        }
        if (slots.isEmpty()
                && loginDelay == null
                && (closesWhenAnswered || (isInputShutdown && !frames.hasBacklog()))) {
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> kill());
        } else if (stallCheck == null && (!slots.isEmpty() || frames.partial() != null)) {
            stallCheck = schedule(this::checkStall, STALL_MILLIS / 2);
        }
        if (channel.isActive()) {
            RouterSession session = open().session;
            open().buffers
                    .report(
                            session.access().isPresent() ? session.chargedDatabase() : NodeBudget.NO_DATABASE,
                            frames.smallPartialBytes());
        }
    }

    /** May run on any thread. */
    private void evict() {
        if (channel.eventLoop().inEventLoop()) {
            frames.close();
            kill();
        } else {
            onLoop(this::evict);
        }
    }

    /** Kafka's protocol cannot tell the client, which only sees a disconnect, and retries for minutes. */
    private void warnOfOversized(InvalidRequestException refused) {
        // Each retry has another port, which would keep the log from summarizing them.
        String host = remoteAddress().replaceFirst(":\\d+$", "");
        LOG.warn(
                "disconnecting Kafka client {}: {}. Lower the client's max.request.size, or raise limits.request-bytes",
                host,
                refused.getMessage());
    }

    /** Takes no more frames, and closes once the earlier ones are answered. */
    private void refuseInput(String reason) {
        port.counts().refusedFrame();
        LOG.debug("disconnecting {}: {}", remoteAddress(), reason);
        frames.close();
        releaseLoginFrame();
        closesWhenAnswered = true;
    }

    private void readFrames() {
        boolean hasAccess = open().session.access().isPresent();
        while (loginFrame == null && slots.size() < (hasAccess ? IN_FLIGHT_MAX : 1)) {
            FrameReader.Frame frame =
                    frames.next(hasAccess ? port.limits().requestBytesMax() : SaslLogin.FRAME_BYTES_MAX);
            if (frame == null) {
                return;
            }
            ByteBuffer bytes = frame.bytes();
            if (open().login.owns(bytes)) {
                loginFrame = frame;
                return;
            }
            if (bytes.remaining() < Short.BYTES || !ApiKeys.hasId(bytes.getShort(0))) {
                frame.release();
                throw new InvalidRequestException("a request with an unknown key");
            }
            slots.add(new Slot(frame, ApiKeys.forId(bytes.getShort(0))));
        }
    }

    /** Handles the login's frame if it is its turn. Returns whether the next frame may be taken. */
    private boolean advanceLogin() {
        if (loginFrame == null || loginDelay != null || !slots.isEmpty()) {
            return false;
        }
        boolean hadAccess = open().session.access().isPresent();
        switch (open().login.handle(loginFrame.bytes())) {
            case SaslLogin.Outcome.Retry() -> delayLogin(this::advance, USERS_RETRY_MILLIS);
            case SaslLogin.Outcome.Fail(ByteBuf response) -> {
                stop();
                var _ = channel.write(response);
                delayLogin(this::closeAfterReply, FAILED_LOGIN_DELAY_MILLIS);
            }
            case SaslLogin.Outcome.Respond(ByteBuf response) -> {
                releaseLoginFrame();
                var _ = channel.writeAndFlush(response);
                if (hadAccess) {
                    startLoginDeadline();
                }
                return true;
            }
        }
        return false;
    }

    private void delayLogin(Runnable action, long millis) {
        loginDelay = schedule(
                () -> {
                    loginDelay = null;
                    action.run();
                },
                millis);
    }

    private void releaseLoginFrame() {
        if (loginFrame != null) {
            loginFrame.release();
            loginFrame = null;
        }
    }

    private void startNext() {
        Slot slot = running == null && channel.isWritable() ? firstUnstarted() : null;
        if (slot == null) {
            return;
        }
        Optional<Access> access = open().session.accessFor(slot.key.name);
        if (isStopped || !channel.isActive()) {
            // The access has been revoked.
            return;
        }
        if (slot.key != ApiKeys.API_VERSIONS && access.isEmpty()) {
            refuseInput(slot.key + " before authentication");
            stop();
            return;
        }
        running = slot;
        if (slot.key != ApiKeys.API_VERSIONS) {
            open().login.requestStarted();
        }
        if (slot.key != ApiKeys.API_VERSIONS && access.get().isProvisional()) {
            // Handlers check rights themselves, so they need the real ones. The deadline ends this wait.
            var _ = schedule(this::handlerReturned, USERS_RETRY_MILLIS);
            return;
        }
        access.ifPresent(open().commands::access);
        Exchange exchange = new Exchange(port, peer(), slot.frame, access);
        slot.exchange = exchange;
        open().topics.startRequest();
        HANDLERS.newThread(() -> run(slot, exchange)).start();
    }

    private @Nullable Slot firstUnstarted() {
        for (Slot slot : slots) {
            if (slot.exchange == null) {
                return slot;
            }
        }
        return null;
    }

    /** Built for the first request, when the PROXY header and the TLS handshake have been read. */
    private Exchange.Peer peer() {
        if (peer == null) {
            peer = new Exchange.Peer(
                    Long.toString(open().session.client().id()),
                    Objects.requireNonNullElse(origin().address(), (InetSocketAddress) channel.remoteAddress()),
                    (InetSocketAddress) channel.localAddress(),
                    channel.pipeline().get(SslHandler.class) == null
                            ? SecurityProtocol.PLAINTEXT
                            : SecurityProtocol.SSL,
                    channel.alloc(),
                    open().topics,
                    open().commands::takeThrottleMillis);
        }
        return peer;
    }

    /** Runs on the request's own thread. */
    private void run(Slot slot, Exchange exchange) {
        CompletableFuture<Exchange.Outcome> outcome =
                CompletableFuture.completedFuture(new Exchange.Outcome.Disconnect());
        try {
            outcome = exchange.start();
        } finally {
            CompletableFuture<Exchange.Outcome> started = outcome;
            onLoop(() -> {
                nameClient(exchange.clientId());
                // Before the next request starts, which it must not if this one ends the connection.
                var _ = started.thenAccept(result -> completed(slot, exchange, result));
                handlerReturned();
            });
        }
    }

    private void handlerReturned() {
        running = null;
        advance();
    }

    /** Shows the client id in CLIENT LIST, whose lines allow only visible ASCII characters. */
    private void nameClient(String id) {
        if (open().session.client().name().isEmpty()
                && id.length() <= CLIENT_NAME_CHARS_MAX
                && id.chars().allMatch(c -> c > ' ' && c <= '~')) {
            open().session.client().name(id);
        }
    }

    // ---------------------------------------------------------------- responses

    /** May run on any thread. */
    private void completed(Slot slot, Exchange exchange, Exchange.Outcome outcome) {
        if (!channel.eventLoop().inEventLoop()) {
            onLoop(() -> completed(slot, exchange, outcome));
            return;
        }
        slot.outcome = outcome;
        slot.frame.release();
        exchange.releaseRequest();
        if (!slots.contains(slot)) {
            discard(slot);
            return;
        }
        if (outcome instanceof Exchange.Outcome.Disconnect) {
            stop();
        }
        writeCompleted();
        advance();
    }

    private void writeCompleted() {
        while (!slots.isEmpty() && slots.getFirst().outcome != null) {
            Slot slot = slots.removeFirst();
            Exchange exchange = Objects.requireNonNull(slot.exchange);
            activeNanos = clock.nanos();
            switch (Objects.requireNonNull(slot.outcome)) {
                case Exchange.Outcome.Respond(ByteBuf frame) -> write(exchange, frame);
                case Exchange.Outcome.Omit() -> exchange.releaseResponse();
                case Exchange.Outcome.Disconnect() -> {
                    exchange.releaseResponse();
                    discardAll();
                    closesWhenAnswered = true;
                }
            }
        }
    }

    private void write(Exchange exchange, ByteBuf frame) {
        open().session.traffic().written(frame.readableBytes());
        ChannelFuture written = writeTimeout.write(frame);
        var _ = written.addListener(result -> {
            exchange.releaseResponse();
            activeNanos = clock.nanos();
            if (!result.isSuccess()) {
                kill();
            }
        });
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            onLoop(this::advance);
        }
    }

    // ---------------------------------------------------------------- closing

    private void checkDeadline() {
        long idleMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - activeNanos);
        long leftMillis =
                port.limits().idleMillis() - (slots.isEmpty() && !writeTimeout.hasUnwrittenOutput() ? idleMillis : 0);
        if (leftMillis <= 0
                || open().session.access().map(Access::isProvisional).orElse(true)) {
            kill();
        } else {
            deadline = schedule(this::checkDeadline, leftMillis);
        }
    }

    /** Disconnects a client that has made no progress since the last check while others wait for its budget. */
    private void checkStall() {
        stallCheck = null;
        FrameReader.Frame partial = frames.partial();
        Slot oldest = slots.peekFirst();
        boolean isStalled = oldest == null ? Objects.equals(partial, checkedFrame) : oldest.equals(checkedSlot);
        checkedFrame = partial;
        checkedSlot = oldest;
        if (isStalled
                && ((partial != null && partial.blocksOthers())
                        || slots.stream().anyMatch(slot -> slot.frame.blocksOthers()))) {
            kill();
        }
        advance();
    }

    /** Starts no further request, and ends the waits of the running one. */
    void stop() {
        isStopped = true;
        frames.close();
        releaseLoginFrame();
        while (!slots.isEmpty() && slots.getLast().exchange == null) {
            discard(slots.removeLast());
        }
        // Input is discarded from now on. Closing a socket with unread input would reset it, and lose responses.
        channel.config().setAutoRead(!isInputShutdown);
        if (open != null) {
            open.topics.endWaits();
        }
    }

    private void discardAll() {
        slots.forEach(KafkaConnection::discard);
        slots.clear();
    }

    /** Frees what a request holds. One that is in progress is discarded again when it completes. */
    private static void discard(Slot slot) {
        if (slot.exchange == null) {
            slot.frame.release();
        } else if (slot.outcome != null) {
            if (slot.outcome instanceof Exchange.Outcome.Respond(ByteBuf frame)) {
                frame.release();
            }
            slot.exchange.releaseResponse();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            // The requests that have arrived still run: with acks=0, a producer closes right after its last one.
            isInputShutdown = true;
            open().topics.endWaits();
            advance();
        } else if (event == SslHandshakeCompletionEvent.SUCCESS && open != null) {
            // The server name is known only now, and may exclude the anonymous database.
            open.session.admit(open.session.access());
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stop();
        discardAll();
        Stream.of(deadline, stallCheck, loginDelay).filter(Objects::nonNull).forEach(timer -> timer.cancel(false));
        if (open != null) {
            open.buffers.release();
            open.session.close();
            open.commands.close();
            port.counts().disconnected();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug(
                    "the connection of {} has failed: {}",
                    remoteAddress(),
                    cause.getClass().getName());
        } else {
            LOG.error("disconnecting {}", remoteAddress(), cause);
        }
        kill();
    }

    private Future<?> schedule(Runnable action, long millis) {
        return channel.eventLoop().schedule(action, millis, TimeUnit.MILLISECONDS);
    }

    private void onLoop(Runnable action) {
        try {
            channel.eventLoop().execute(action);
        } catch (RejectedExecutionException _) {
            LOG.debug("the event loop of {} has stopped", remoteAddress());
        }
    }

    // ---------------------------------------------------------------- the router's view

    /** Members of a group wait for each other for minutes, which must not delay a shutdown. */
    @Override
    public boolean hasRunningHandler() {
        return !open().commands.isDelayed()
                && slots.stream()
                        .anyMatch(slot -> slot.outcome == null
                                && slot.key != ApiKeys.JOIN_GROUP
                                && slot.key != ApiKeys.SYNC_GROUP);
    }

    @Override
    public void closeAfterReply() {
        stop();
        closesWhenAnswered = true;
        advance();
    }

    @Override
    public void kill() {
        var _ = channel.close();
    }

    @Override
    public void resume() {
        onLoop(() -> open().commands.resume());
    }

    @Override
    public String remoteAddress() {
        return ClientPort.clientText(channel);
    }

    @Override
    public String localAddress() {
        return ClientPort.text(channel.localAddress());
    }

    @Override
    public ClientOrigin origin() {
        return port.origins().of(channel);
    }

    /** Kafka has no reply modes. */
    @Override
    public void replies(Session.ReplyMode mode) {}

    /** Kafka has no push messages. */
    @Override
    public void push(Reply message) {}
}
