// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.ReadOverview;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.metadata.Consistency;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.router.service.RequestSession;
import io.meridian.time.NodeClock;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A call whose operations run in the client's session. Confined to the handler's thread. */
final class SessionCall implements QueueCall {
    private static final Reply.Failure NO_BUDGET =
            FailureKind.BUSY.failure("too many large results of the queue are being prepared on this node; try again");

    private final NodeClock clock;
    private final Request request;
    private final RequestSession session;
    private final QueuePolicy policy;
    private final HandlerBudget.Permit permit;
    private final QueueGateway.Backend backend;
    private final QueueRights rights;
    private boolean hasWritten;
    private String progress = "";

    SessionCall(
            Request request,
            RequestSession session,
            HandlerBudget.Permit permit,
            QueueGateway.Backend backend,
            QueueRights rights,
            NodeClock clock) {
        this.clock = clock;
        this.request = request;
        this.session = session;
        this.policy = backend.policies().of(session.access().definition());
        this.permit = permit;
        this.backend = backend;
        this.rights = rights;
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public <R> R run(QueueOperation<R> operation) {
        boolean isRead = operation instanceof QueueOperation.Read;
        CompletableFuture<Reply> answered = new CompletableFuture<>();
        // Charged on the event loop, before it can produce the next result.
        session.execute(
                QueueCommands.lineOf(operation, policy.limits()),
                Consistency.LINEARIZABLE,
                reply -> answered.complete(isRead ? charged(reply) : reply));
        R result = QueueCommands.resultOf(operation, answered.join());
        hasWritten |= !isRead;
        return result;
    }

    private Reply charged(Reply reply) {
        return reply instanceof Reply.Bulk bulk
                        && !permit.tryCharge(bulk.bytes().length())
                ? NO_BUDGET
                : reply;
    }

    @Override
    public void releaseResults() {
        permit.releaseBytes();
    }

    @Override
    public void noteProgress(String done) {
        progress = done;
    }

    HttpException toHttp(Reply.Failure failure) {
        HttpException error = new QueueFailures(
                        session.access().definition().quota(), limits().messagesPerDay(), nowMillis())
                .toHttp(failure, hasWritten && progress.isEmpty());
        String details =
                (progress.isEmpty() ? "" : "; " + progress) + (failure.kind() == FailureKind.OOM ? memoryUse() : "");
        return details.isEmpty()
                ? error
                : new HttpException(error.status(), error.getMessage() + details, error.headers());
    }

    /** What the queue holds, which no Redis command frees. Empty if the caller may not read that, or the read fails. */
    private String memoryUse() {
        if (session.isGuest() || !rights.allows(session.access(), QueueEndpoint.Right.READ)) {
            return "";
        }
        try {
            ReadOverview.Overview overview = run(new ReadOverview());
            return " The database's queue holds " + overview.memoryBytes() + " bytes, with "
                    + overview.totals().unfinished() + " unfinished messages and "
                    + overview.totals().allDeadLetters()
                    + " dead letters. INFO memory shows the database's size, its limit and its share of a full node";
        } catch (CommandException _) {
            return "";
        }
    }

    @Override
    public boolean mayWrite() {
        return rights.allows(session.access(), QueueEndpoint.Right.WRITE);
    }

    @Override
    public NodeClock clock() {
        return clock;
    }

    @Override
    public QueueLimits limits() {
        return policy.limits();
    }

    @Override
    public String callerIp() {
        InetSocketAddress remote = request.peer().remote();
        return remote.isUnresolved() ? "" : NetUtil.toAddressString(remote.getAddress());
    }

    @Override
    public Optional<String> refusalOf(String url) {
        return backend.destinations().apply(policy, url);
    }

    @Override
    public SigningKeys initialSigningKeys() {
        return policy.initialKeys();
    }

    @Override
    public long nowMillis() {
        return TimeUnit.MICROSECONDS.toMillis(backend.router().host().epochMicros());
    }
}
