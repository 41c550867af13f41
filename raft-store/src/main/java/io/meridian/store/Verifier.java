// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.meridian.proto.DigestAnswer;
import io.meridian.proto.DigestRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.rpc.Broadcast;
import io.meridian.store.Verification.Report;
import io.meridian.store.Verification.Verdict;
import io.meridian.store.common.StoreContext;
import io.meridian.store.state.NoDigestException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Compares all replicas of a live group at one index. Any node can do so. Thread-safe. */
public final class Verifier {
    /** How far in the future the comparison point lies: every node must be connected to and asked before it. */
    private static final long AHEAD_MILLIS = 1_500;

    /** A replica that is saving a snapshot, or was asked too late, may succeed on the next attempt. */
    private static final int TRIES = 2;

    /** A digest takes about as long as saving a snapshot; this only bounds the wait for a hung node. */
    private static final long ANSWER_MINUTES = 30;

    private static final long STALE_MILLIS = 5_000;
    private static final int ANSWER_BYTES_MAX = 1 << 16;

    private final StoreContext context;

    public Verifier(Store store) {
        this.context = store.context();
    }

    /** Compares the replicas of this replica's group. Blocks for a few seconds, plus the time of the slowest digest. */
    public Verification verify(Replica replica) throws InterruptedException {
        Verification found = compare(replica, AHEAD_MILLIS);
        for (int tries = 2; tries <= TRIES && found.verdict() == Verdict.NOT_COMPARED; tries++) {
            found = compare(replica, tries * AHEAD_MILLIS);
        }
        return found;
    }

    private Verification compare(Replica replica, long aheadMillis) throws InterruptedException {
        List<String> nodes = replica.membership().nodes();
        long now = replica.freshnessAnswers().timeMicros().orElse(0) / 1_000;
        // Otherwise every replica would wait in vain for an entry.
        if (now == 0 || replica.status().stalenessMillis().orElse(Long.MAX_VALUE) > STALE_MILLIS) {
            String problem = "node " + context.node() + " does not hear from a leader of the group";
            return Verification.of(
                    replica.group(),
                    nodes.stream().map(node -> Report.failed(node, problem)).toList());
        }
        long groupTime = now + aheadMillis;
        List<ManagedChannel> channels = new ArrayList<>();
        try {
            Broadcast<DigestAnswer> sent = Broadcast.send(
                    nodes,
                    node -> node.equals(context.node())
                            ? answer(replica, groupTime)
                            : ask(node, replica.group(), groupTime, channels));
            List<Report> all = new ArrayList<>();
            for (String node : nodes) {
                all.add(await(node, sent));
            }
            return Verification.of(replica.group(), all);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The answer of a local replica; the future never fails. */
    static CompletableFuture<DigestAnswer> answer(Replica replica, long groupTimeMillis) {
        return digest(replica, groupTimeMillis)
                .thenCompose(digest -> digest.getProblem().isEmpty()
                        ? withScrub(replica, digest)
                        : CompletableFuture.completedFuture(digest));
    }

    /** The digest has only the lengths and hashes of segments. */
    private static CompletableFuture<DigestAnswer> withScrub(Replica replica, DigestAnswer digest) {
        return replica.segments().scrub().run().handle((result, failed) -> {
            if (failed != null) {
                return problem(failed.toString());
            }
            return result.problem().isEmpty()
                    ? digest.toBuilder().setNote(result.note()).build()
                    : problem(result.problem());
        });
    }

    private static CompletableFuture<DigestAnswer> digest(Replica replica, long groupTimeMillis) {
        return replica.digestCoordinator().at(groupTimeMillis).handle((digest, failed) -> {
            if (failed != null) {
                return problem(
                        failed instanceof NoDigestException ? String.valueOf(failed.getMessage()) : failed.toString());
            }
            // The digest has only the stubs of sleeping databases.
            List<String> unusable = replica.sleep().repair().checkAll();
            if (!unusable.isEmpty()) {
                return problem(
                        unusable.getFirst() + (unusable.size() > 1 ? ", and " + (unusable.size() - 1) + " more" : ""));
            }
            return DigestAnswer.newBuilder()
                    .setIndex(digest.index())
                    .setDigest(digest.value().toString())
                    .build();
        });
    }

    private static DigestAnswer problem(String what) {
        return DigestAnswer.newBuilder().setProblem(what).build();
    }

    private CompletableFuture<DigestAnswer> ask(
            String node, String group, long groupTimeMillis, List<ManagedChannel> opened) {
        ManagedChannel channel = context.channels().open(node, ANSWER_BYTES_MAX).orElse(null);
        if (channel == null) {
            return CompletableFuture.completedFuture(problem("its address is not known"));
        }
        opened.add(channel);
        DigestRequest request = DigestRequest.newBuilder()
                .setHello(context.transport().self().helloTo(node))
                .setGroup(group)
                .setGroupTimeMillis(groupTimeMillis)
                .build();
        return Broadcast.unary(reply -> StorePeerGrpc.newStub(channel).digest(request, reply));
    }

    private static Report await(String node, Broadcast<DigestAnswer> sent) throws InterruptedException {
        Broadcast.Results<DigestAnswer> results = sent.only(List.of(node)).await(Duration.ofMinutes(ANSWER_MINUTES));
        DigestAnswer reply = results.replies().get(node);
        if (reply != null) {
            return new Report(node, reply.getIndex(), reply.getDigest(), reply.getProblem(), reply.getNote());
        }
        Throwable failure = Objects.requireNonNull(results.failures().get(node));
        if (failure instanceof TimeoutException) {
            return Report.failed(node, "it has not answered for " + ANSWER_MINUTES + " minutes");
        }
        Status status = Status.fromThrowable(failure);
        return Report.failed(
                node,
                status.getCode() == Status.Code.UNIMPLEMENTED
                        ? "its version cannot do this"
                        : "it does not answer: " + status.getDescription());
    }
}
