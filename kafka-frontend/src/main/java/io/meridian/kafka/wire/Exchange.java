// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.MemoryReservation;
import io.meridian.router.common.Access;
import io.meridian.time.NodeClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request, from its frame to the bytes of its response. It is parsed and handled on a virtual thread, and
 * serialized on the thread that completes the response.
 */
final class Exchange implements KafkaCall {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final ListenerName LISTENER = new ListenerName("KAFKA");
    private static final long MEMORY_WAIT_MILLIS = 200;

    /** Smaller responses need no budget. */
    private static final int SMALL_BYTES_MAX = 4 * 1024;

    private final NodeClock clock;
    private final PortContext port;
    private final Peer peer;
    private final FrameReader.Frame frame;
    private final Optional<Access> access;
    private final int database;
    private final AtomicLong parsedBytes = new AtomicLong();
    private final MemoryReservation responseMemory;
    private @Nullable RequestContext context;
    private @Nullable AbstractRequest request;
    private volatile boolean omitsResponse;
    private volatile boolean disconnects;

    /** The parts of a connection that any thread may use. */
    record Peer(
            String id,
            InetSocketAddress address,
            InetSocketAddress localAddress,
            SecurityProtocol protocol,
            ByteBufAllocator allocator,
            TopicSession topics,
            IntSupplier throttleMillis) {}

    /** What the connection does when it is a request's turn. */
    sealed interface Outcome {
        record Respond(ByteBuf frame) implements Outcome {}

        record Omit() implements Outcome {}

        record Disconnect() implements Outcome {}
    }

    /** @param access empty for a client that may only ask for the versions */
    Exchange(PortContext port, Peer peer, FrameReader.Frame frame, Optional<Access> access) {
        this.clock = port.clock();
        this.port = port;
        this.peer = peer;
        this.frame = frame;
        this.access = access;
        this.database = access.map(Access::databaseId).orElse(0);
        this.responseMemory = new MemoryReservation(port.responses(), database, MEMORY_WAIT_MILLIS, clock);
    }

    /** Parses the request and runs its handler, which may block. The result never fails. */
    CompletableFuture<Outcome> start() {
        try {
            RequestHeader header = RequestHeader.parse(frame.bytes());
            Optional<KafkaApi> api = port.apis().find(header.apiKey(), header.apiVersion());
            if (api.isEmpty() && header.apiKey() == ApiKeys.API_VERSIONS) {
                return CompletableFuture.completedFuture(
                        respond(header.correlationId(), port.apis().unsupportedVersion(), (short) 0));
            }
            if (api.isEmpty()) {
                throw new InvalidRequestException(header.apiKey() + " " + header.apiVersion() + " is not offered");
            }
            long startNanos = clock.nanos();
            parse(header);
            return handle(api.get())
                    .whenComplete((_, _) -> port.counts().took(header.apiKey(), clock.nanos() - startNanos));
        } catch (RuntimeException malformed) {
            port.counts().refusedFrame();
            // Only the class, because the parser's messages may quote the request.
            LOG.debug(
                    "disconnecting {} for its request: {}",
                    peer.address(),
                    malformed.getClass().getName());
            return CompletableFuture.completedFuture(new Outcome.Disconnect());
        }
    }

    private void parse(RequestHeader header) {
        context = new RequestContext(
                header,
                peer.id(),
                peer.address().getAddress(),
                Optional.of(peer.address().getPort()),
                new KafkaPrincipal(
                        KafkaPrincipal.USER_TYPE, access.map(Access::user).orElse(KafkaPrincipal.ANONYMOUS.getName())),
                LISTENER,
                peer.protocol(),
                ClientInformation.EMPTY,
                false);
        request = AbstractRequest.parseRequest(
                        header.apiKey(), header.apiVersion(), new MeteredReader(frame.bytes(), this::chargeParsed))
                .request;
    }

    private boolean chargeParsed(int bytes) {
        if (!port.parsed().hasRoom(database)) {
            return false;
        }
        var _ = port.parsed().acquire(database, bytes);
        parsedBytes.addAndGet(bytes);
        return true;
    }

    private CompletableFuture<Outcome> handle(KafkaApi api) {
        CompletableFuture<? extends ApiMessage> response;
        try {
            response = api.handler().start(this);
        } catch (RuntimeException failed) {
            response = CompletableFuture.failedFuture(failed);
        }
        return response.handle((body, failure) -> failure == null ? outcomeOf(body) : outcomeOf(failure))
                .exceptionally(bug -> {
                    LOG.error("disconnecting a client: its {} response could not be built", api.key(), bug);
                    return new Outcome.Disconnect();
                });
    }

    private Outcome outcomeOf(Throwable failure) {
        ApiKeys key = request().apiKey();
        if (!KafkaErrors.isExpected(failure)) {
            LOG.error("a {} request has failed", key, failure);
        }
        // Metadata has no error for the whole request, and its error response would say that there are no topics.
        if (key == ApiKeys.METADATA || omitsResponse) {
            port.counts().answered(key, Set.of(KafkaErrors.of(failure, key).error()));
            return new Outcome.Disconnect();
        }
        // Null for a Produce without acknowledgements.
        AbstractResponse response =
                request().getErrorResponse(0, KafkaErrors.of(failure, key).exception());
        return response == null ? new Outcome.Disconnect() : outcomeOf(response.data());
    }

    private Outcome outcomeOf(ApiMessage body) {
        if (disconnects) {
            return new Outcome.Disconnect();
        }
        if (omitsResponse) {
            port.counts().answered(request().apiKey(), Set.of());
            return new Outcome.Omit();
        }
        return respond(context().correlationId(), body, version());
    }

    private Outcome respond(int correlationId, ApiMessage body, short version) {
        AbstractResponse wrapped = Responses.wrap(body, version);
        Set<Errors> errors = wrapped.errorCounts().keySet();
        port.counts().answered(wrapped.apiKey(), errors);
        access.ifPresent(caller -> DenialAudit.record(
                port.node().router().counters().audit(), caller, peer.address(), wrapped.apiKey(), errors));
        int throttleMillis =
                wrapped.shouldClientThrottle(version) ? peer.throttleMillis().getAsInt() : 0;
        if (throttleMillis > 0) {
            wrapped.maybeSetThrottleTimeMs(throttleMillis);
        }
        ByteBuf bytes =
                Responses.frameOf(peer.allocator(), correlationId, throttleMillis > 0 ? wrapped.data() : body, version);
        if (!chargeResponse(bytes.readableBytes())) {
            bytes.release();
            LOG.debug("disconnecting {}: too many responses are waiting to be read", peer.address());
            return new Outcome.Disconnect();
        }
        return new Outcome.Respond(bytes);
    }

    /** Replaces the reservation with the actual size. Returns false if the response must be dropped. */
    private boolean chargeResponse(int bytes) {
        return responseMemory.resize(bytes <= SMALL_BYTES_MAX ? 0 : bytes);
    }

    @Override
    public int reserve(int wantedBytes) {
        return responseMemory.reserve(wantedBytes);
    }

    /** Returns the request's budget, once its response is complete. */
    void releaseRequest() {
        long bytes = parsedBytes.getAndSet(0);
        if (bytes > 0) {
            port.parsed().release(database, bytes);
        }
        request = null;
    }

    /** Returns the response's budget, once it is written or dropped. */
    void releaseResponse() {
        responseMemory.close();
    }

    /** The name that the client has given itself; empty if the request had none or was not parsed. */
    String clientId() {
        return context == null ? "" : Objects.requireNonNullElse(context.clientId(), "");
    }

    @Override
    public RequestContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public AbstractRequest request() {
        return Objects.requireNonNull(request);
    }

    @Override
    public InetSocketAddress localAddress() {
        return peer.localAddress();
    }

    @Override
    public TopicSession session() {
        return peer.topics();
    }

    @Override
    public void omitResponse() {
        omitsResponse = true;
    }

    @Override
    public void disconnect() {
        disconnects = true;
    }
}
